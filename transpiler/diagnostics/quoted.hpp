#pragma once

#include <string>
#include <string_view>

namespace janus::diagnostics {

/// Returns source text in backticks, for use in a message.
inline std::string quoted(std::string_view source)
{
    return "`" + std::string{source} + "`";
}

} // namespace janus::diagnostics
