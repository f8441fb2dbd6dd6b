#pragma once
// Adds a layout to a message, a reply or an error that is stored, so that a later version of the
// program does not read it as another type. The layout covers only the parts that the value has.

#include <string>
#include <string_view>

namespace janus::detail {

struct WireType;

/// Appends the layout of `value` to `bytes`, which are its encoding.
void append_value_layout(std::string& bytes, void const* value, WireType const& type);

/// Returns why `value`, which was decoded from `bytes`, is not what their writer meant, and must be
/// discarded. Returns an empty string if the types agree, or if the bytes have no layout.
std::string find_misread_part(std::string_view bytes, void const* value, WireType const& type);

} // namespace janus::detail
