//! Validates the format after the `:` in an interpolated string. The syntax is that of the
//! runtime's `janus::format_text`: `[fill][<|>|^][0][width][.digits][letter]`.
#pragma once

#include "semantics/program/type.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

/// Returns an error message if the format is invalid for the type, and an empty string otherwise.
std::string format_error(std::string_view format, TypeRef type);

} // namespace janus::semantics
