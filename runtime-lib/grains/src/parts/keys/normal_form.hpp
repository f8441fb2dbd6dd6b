#pragma once
// The normal form of a value is an encoding that ValueReader can read, and in which equal values
// have equal bytes. It does not depend on the width of a number, on the sign of a zero, or on the
// order of fields, of a map, of a set or of a JSON object.

#include <string>

#include "codec/layout.hpp"

namespace janus::detail {

struct WireType;

/// Returns the value as the field `wire_field::content`. Wherever `only` describes a record, the
/// fields that `only` lacks are left out.
std::string normal_form_of(void* value, WireType const& type, Layout const& only = {});

} // namespace janus::detail
