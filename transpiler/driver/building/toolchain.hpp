//! The tools that `janusc run` builds programs with: the C++ compiler, the runtime's headers and
//! libraries. The build of Janus writes it down (cmake/JanusToolchain.cmake); janusc finds that
//! file from its own place, so a tree may be moved as a whole. Reads files, so for the driver only.
#pragma once

#include "platform/linker.hpp"

#include <filesystem>
#include <string>
#include <variant>
#include <vector>

namespace janus::driver {

class BuildCache;

enum class BuildMode {
    quick,          // as little work for the C++ compiler as possible
    release,        // optimised, as CMake builds it
    release_static, // optimised, and linked without any shared library
    debug,          // for gdb
};

struct Toolchain {
    BuildMode mode = BuildMode::quick;
    std::filesystem::path folder; // of the file that describes it
    std::string compiler;
    bool is_clang = false;
    platform::ObjectFormat format = platform::ObjectFormat::elf;
    std::vector<std::string> compile_flags;   // include folders too
    std::vector<std::string> warning_flags;   // they leave a precompiled header valid
    std::string linker;                       // the compiler that the runtime was built with
    std::vector<std::string> fast_link_flags; // choose mold or another one, if it is installed
    std::vector<std::string> link_flags;      // behind the objects, in order
    std::vector<std::filesystem::path> include_folders; // the runtime's own
    std::vector<std::filesystem::path> libraries;       // files among link_flags
    /// Each changes whenever what was built before might differ from what is built now: an object,
    /// the runtime as a shared library, and a program.
    std::string compile_identity;
    std::string link_identity;
    std::string identity;

    /// Where the installation keeps what was compiled in advance for these tools, if anything.
    [[nodiscard]] std::filesystem::path precompiled() const
    {
        return folder / "precompiled" / link_identity;
    }
};

struct ToolchainError {
    std::string text; // what, where, and what to do
};

/// JANUS_TOOLCHAIN names another file, JANUS_CXX another compiler, JANUS_CXXFLAGS further flags.
/// `cache` remembers which compiler that is, and may be null.
[[nodiscard]] std::variant<Toolchain, ToolchainError> find_toolchain(BuildMode mode,
                                                                     BuildCache const* cache);

/// The folder janusc itself lies in.
[[nodiscard]] std::filesystem::path program_folder();

} // namespace janus::driver
