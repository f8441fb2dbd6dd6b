/// The format behind a `:` in an interpolated string: `[fill][<|>|^][0][width][.digits][letter]`,
/// as the runtime's janus::format_text reads it.
#pragma once

#include "semantics/program/type.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

/// The problem it has with values of the type; empty: none.
std::string format_error(std::string_view format, TypeRef type);

} // namespace janus::semantics
