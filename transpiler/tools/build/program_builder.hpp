//! Turns C++ and C into an executable. It compiles the files that are not in the build cache in
//! parallel, and links them with the runtime. Several processes may build at once.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "build/build_cache.hpp"
#include "build/compiler_flags.hpp"
#include "build/generated_file.hpp"
#include "build/process.hpp"
#include "build/toolchain.hpp"

namespace janus::driver {

/// A file of native code that a package adds to the program.
struct LinkedFile {
    std::string package;
    std::string name; ///< A library, or a C or C++ source.
    std::string path; ///< That library, or the object file of that source.
};

/// A file that becomes one object.
struct Unit {
    std::string source; ///< The name of a generated file, or the absolute path of any other.
    std::optional<HeaderSearch> search = {}; ///< Set if the unit reads hand-written files.

    [[nodiscard]] bool is_generated() const { return !source.starts_with('/'); }
};

/// Everything that goes into a program besides the runtime.
struct ProgramParts {
    std::vector<GeneratedFile> generated;
    std::vector<Unit> units;
    std::vector<std::filesystem::path> objects; ///< Compiled already; the paths are absolute.
    Words link_flags;
    Inputs libraries; ///< The files that `link_flags` depend on.
    /// The native code of each package. A source has no `path` yet.
    std::vector<LinkedFile> package_files{};
};

struct BuiltProgram {
    std::optional<Executable> executable; // empty if the build failed
    std::string entry;        // the name of the cache entry; empty if it must not be reused
    Inputs headers;           // the hand-written files that the units depend on
    std::string messages;     // whole lines for standard error
    Words undefined_symbols;  // the symbols that the linker has not found
    bool has_mistake = false; // the program itself is wrong, so another attempt would fail too
};

/// Builds the program. If the cache is unusable for any reason, the program is built without it.
[[nodiscard]] BuiltProgram build_program(Toolchain const& toolchain, BuildCache const& cache,
                                         ProgramParts const& parts);

/// Returns the executable of a cache entry, or nothing if the entry no longer exists.
[[nodiscard]] std::optional<Executable> cached_program(BuildCache const& cache,
                                                       std::string const& entry);

} // namespace janus::driver
