#pragma once
// Decides whether a field that is missing from a message can keep its initial value. Any thread may
// call these functions.

#include <cstddef>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

// Returns whether the declaration of a record, or of one case of a sum, gives the field a default.
bool declares_default(FieldDefaults const& defaults, std::size_t case_index, std::string_view name);

// Returns whether the value contains a box without content, which a program cannot use.
bool has_empty_box(void* value, WireType const& type);

} // namespace janus::detail
