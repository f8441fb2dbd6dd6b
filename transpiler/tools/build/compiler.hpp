//! Identifies a C++ compiler by running it. The name of the command is not reliable, because it may
//! be a link to ccache or a wrapper script. Only the driver uses this file.
#pragma once

#include "build/build_cache.hpp"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace janus::driver {

struct CompilerVersion {
    bool is_clang = false; ///< Otherwise it is g++, or behaves like it.
    int major = 0;
    int minor = 0;

    /// Returns a string such as "clang 19.1".
    [[nodiscard]] std::string text() const;
};

/// Returns the files that the shell would consider for `name`, the one that it runs first. A name
/// with a slash is not looked up in PATH.
[[nodiscard]] std::vector<std::filesystem::path> find_programs(std::string const& name);

/// Runs the preprocessor of `command`. Returns nothing if that fails or is neither g++ nor clang.
[[nodiscard]] std::optional<CompilerVersion> query_compiler(std::string const& command);

/// Returns what `query_compiler` does, but keeps the result in `cache` until the compiler's file
/// changes, because running the compiler takes longer than starting a cached program.
[[nodiscard]] std::optional<CompilerVersion> query_compiler_cached(std::string const& command,
                                                                   BuildCache const& cache);

} // namespace janus::driver
