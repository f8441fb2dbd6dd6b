#pragma once
// The syntax that many header values share: lists with commas, and parameters with semicolons
// (RFC 9110, section 5.6). These functions are pure and accept any bytes.

#include <string_view>
#include <vector>

#include <janus/option.hpp>
#include <janus/string.hpp>

namespace janus::detail {

/// Returns the text without the spaces and tabs at its ends.
std::string_view trim_blanks(std::string_view text);

/// Returns the elements of a comma-separated list, trimmed and without the empty ones. A comma in
/// a quoted string separates nothing. Quotes are matched from the right, so that an unbalanced
/// quote from a client cannot hide the elements that a proxy has appended.
std::vector<std::string_view> list_elements(std::string_view list);

/// One of the parts of `form-data; name="a"`. A leading word like `form-data` has no value.
struct HeaderParameter {
    String name;          ///< In lower case.
    Option<String> value; ///< Without its quotes and escapes.
};
using HeaderParameters = std::vector<HeaderParameter>;

/// Splits a header value at the semicolons outside of quoted strings, and returns the first 64
/// parts. A backslash escapes only a quote or a backslash, because browsers send the backslashes
/// in file names unescaped.
HeaderParameters parse_parameters(std::string_view text);

/// Returns the value of the first parameter with this lower-case name, or null.
Option<String> find_parameter(HeaderParameters const& parameters, std::string_view name);

} // namespace janus::detail
