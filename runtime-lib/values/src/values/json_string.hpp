#pragma once
// Writes the strings of JSON. Any thread may call these functions.

#include <cstdint>
#include <string>
#include <string_view>

namespace janus::detail {

/// Selects how a control character such as a newline is written. The columns of stored rows use
/// `numeric`, because their bytes must not differ between versions.
enum class ControlEscapes : std::uint8_t { shortest, numeric };

/// Returns `text` as a JSON string. Bytes that are not valid UTF-8 become U+FFFD.
std::string json_quoted(std::string_view text, ControlEscapes escapes = ControlEscapes::shortest);

} // namespace janus::detail
