//! What the native code of a program needs in order to be built: the flags from pkg-config, the
//! files to compile, the libraries to link, and explanations of the linker's errors.
#pragma once

#include <map>

#include "build/inputs.hpp"
#include "build/process.hpp"
#include "build/program_builder.hpp"
#include "driver/compile.hpp"
#include "packages/package.hpp"

namespace janus::driver {

struct PkgConfigFlags {
    Words compile;
    Words link;
};

/// The flags for each element of a `pkg_config` array.
using PkgConfigResults = std::map<std::string, PkgConfigFlags>;

/// Runs $PKG_CONFIG, or else pkg-config, unless no package needs it. Throws ProjectError.
[[nodiscard]] PkgConfigResults query_pkg_config(Packages const& packages, bool is_static);

/// Adds the .pc files of the packages to `inputs`, as far as pkg-config finds them.
void add_pkg_config_files(Packages const& packages, Inputs& inputs);

/// Returns the files to compile, with their folders and macros: the generated sources of a program,
/// followed by the `sources` of its packages. Throws ProjectError if a source or an include folder
/// is missing, after adding it to `inputs`.
[[nodiscard]] std::vector<Unit> plan_units(Result const& result, LoadOptions const& load,
                                           PkgConfigResults const& pkg_config, Inputs& inputs);

/// Finds the files of a program's native libraries. janusc searches for them itself, so that it can
/// report a missing library before compiling, and link again when a library changes. Fills
/// `link_flags`, `libraries` and `package_files` from all packages and from JANUS_CXXFLAGS. Throws
/// ProjectError if a library is missing.
void add_libraries(ProgramParts& parts, Packages const& packages,
                   PkgConfigResults const& pkg_config, Toolchain const& toolchain);

/// Returns the lines to print for a build. An undefined symbol is reported at its `extern`, and the
/// linker's own output is left out if that explains every symbol.
[[nodiscard]] std::string build_messages(BuiltProgram const& built, Result const& result,
                                         bool json);

} // namespace janus::driver
