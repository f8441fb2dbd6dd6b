//! The tools that `janusc run` builds programs with: the C++ compiler and the runtime's headers and
//! libraries. cmake/JanusToolchain.cmake lists them in toolchain.txt. janusc finds that file
//! relative to its own executable, so an installation can be moved as a whole.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "build/build_cache.hpp"
#include "build/runtime_components.hpp"
#include "platform/linker.hpp"

namespace janus::driver {

enum class BuildMode {
    quick,          // as little work for the C++ compiler as possible
    release,        // optimised, as CMake builds it
    release_static, // optimised, and linked without any shared library
    debug,          // for gdb
};

/// An argument for the linker.
struct LinkItem {
    enum class Kind { flag, runtime_archive, library };

    std::string text;
    Kind kind = Kind::flag;
    std::string component = {}; // the component that needs the item; empty if every program does
    bool is_on_demand = false;  // whether only the programs that use the component get the item
};

struct Toolchain {
    BuildMode mode = BuildMode::quick;
    std::filesystem::path file;   // toolchain.txt
    std::filesystem::path folder; // contains toolchain.txt
    std::string compiler;
    bool is_clang = false;
    platform::ObjectFormat format = platform::ObjectFormat::elf;
    std::vector<std::string> compile_flags; // including the include folders
    // Warning flags are kept apart, because they do not invalidate a precompiled header.
    std::vector<std::string> warning_flags;
    std::string linker;                       // the compiler that the runtime was built with
    std::vector<std::string> fast_link_flags; // select mold or another fast linker, if installed
    std::vector<std::string> user_link_flags; // from JANUS_CXXFLAGS
    std::vector<LinkItem> link_items;         // passed after the objects, in this order
    std::vector<std::filesystem::path> include_folders; // the runtime's own
    Components components;                              // the components in `link_items`
    /// Hashes for cache keys. They cover everything in the toolchain that affects, in this order,
    /// an object file, the runtime's shared library and a program.
    std::string compile_identity;
    std::string link_identity;
    std::string identity;

    /// Returns the text of all `link_items`.
    [[nodiscard]] std::vector<std::string> link_flags() const;

    /// Returns the folder in which the installation keeps precompiled files for this toolchain.
    [[nodiscard]] std::filesystem::path precompiled() const
    {
        return folder / "precompiled" / link_identity;
    }
};

struct ToolchainError {
    std::string text; // the problem and how to fix it
};

/// Reads toolchain.txt. JANUS_TOOLCHAIN overrides the file, JANUS_CXX overrides the compiler, and
/// JANUS_CXXFLAGS adds flags. `cache` remembers the compiler's version, and may be null.
[[nodiscard]] std::variant<Toolchain, ToolchainError> read_toolchain(BuildMode mode,
                                                                     BuildCache const* cache);

/// Removes all other components from the toolchain, and updates its `identity`.
void keep_components(Toolchain& toolchain, Components const& kept);

/// Returns why the toolchain cannot link programs, such as a missing library, or the empty string.
[[nodiscard]] std::string link_problem(Toolchain const& toolchain);

/// Calls `read_toolchain`, and also fails if there is a `link_problem`.
[[nodiscard]] std::variant<Toolchain, ToolchainError> find_toolchain(BuildMode mode,
                                                                     BuildCache const* cache);

/// Returns the folder that contains the janusc executable.
[[nodiscard]] std::filesystem::path program_folder();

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
/// The name of the command is not reliable, because it may be a link to ccache or a wrapper script.
[[nodiscard]] std::optional<CompilerVersion> query_compiler(std::string const& command);

} // namespace janus::driver
