//! Counts in the text of diagnostics.
#pragma once

#include <cstddef>
#include <fmt/format.h>
#include <string>
#include <string_view>

namespace janus::semantics {

/// Returns "1 argument" or "2 arguments". The plural of `noun` must be formed with an "s".
inline std::string count_with_noun(std::size_t count, std::string_view noun)
{
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

} // namespace janus::semantics
