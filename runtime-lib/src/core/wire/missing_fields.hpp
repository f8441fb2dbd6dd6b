#pragma once
// Decides whether a field that is missing from a message can keep its initial value. Any thread may
// call these functions.

#include <cstddef>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

// Returns whether the declaration of a record, or of one case of a sum, gives the field a default.
bool declares_default(FieldDefaults const& defaults, std::size_t case_index, std::string_view name);

// Panics if the default of a field inside the value does. `default_to_decode` has then left that
// field zero or empty, so the value must not stand in for a missing field.
void require_defaults(void* value, WireType const& type);

// Returns whether the value contains a box without content, which a program cannot use.
bool has_empty_box(void* value, WireType const& type);

} // namespace janus::detail
