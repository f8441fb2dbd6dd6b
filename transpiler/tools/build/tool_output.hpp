//! Recognises the errors of compilers and linkers that are mistakes in the program, as opposed to
//! a full disk or a damaged cache. The tools must have run in the C locale.
#pragma once

#include "build/jobs.hpp"

namespace janus::driver {

/// Returns the first header that g++ or clang has not found, or the empty string.
[[nodiscard]] std::string missing_header(std::string const& tool_output);

/// Returns whether a compiler has reported an error at a line of a file.
[[nodiscard]] bool has_located_error(std::string const& tool_output);

/// Returns each symbol that GNU ld, gold, lld, mold or Apple's linker has not found, demangled.
[[nodiscard]] Words undefined_symbols(std::string const& tool_output);

/// Returns whether a linker has found two definitions of a symbol.
[[nodiscard]] bool has_duplicate_symbol(std::string const& tool_output);

} // namespace janus::driver
