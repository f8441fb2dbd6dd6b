#pragma once
// The fields of an encoded message or reply. A name such as "#1" stands for the literal tag 1.

#include <string_view>

namespace janus::detail::wire_field {

inline constexpr std::string_view content = "#1";
inline constexpr std::string_view error = "#2"; // in a reply, instead of the content
// The numbers of all calls in the content. A `Reply` is encoded as a 1-based index into this list.
inline constexpr std::string_view calls = "#3";
inline constexpr std::string_view request = "#4"; // index of the call that this message asks for
inline constexpr std::string_view acknowledged = "#5"; // whether the handler's return is the reply
inline constexpr std::string_view time_left = "#6";    // milliseconds until the request times out
inline constexpr std::string_view padding = "#7";      // never read; see `bytes_needed_for`
// The SpanContext of the sender. Nodes that do not trace skip it.
inline constexpr std::string_view span = "#8";
inline constexpr std::string_view layout = "#9";      // see `append_value_layout`
inline constexpr std::string_view error_hint = "#10"; // the AskErrorHint of `error`
// The error only says why the node has dropped its copies of the `Reply`. Others may still reply.
inline constexpr std::string_view unused = "#11";
inline constexpr std::string_view required = "#12"; // see `RequiredFields`

} // namespace janus::detail::wire_field
