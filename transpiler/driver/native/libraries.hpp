//! Finds the files of a program's native libraries. janusc searches for them itself, so that it can
//! report a missing library before compiling, and link again when a library changes.
#pragma once

#include "build/program_builder.hpp"
#include "driver/native/pkg_config.hpp"

namespace janus::driver {

/// Fills `link_flags`, `libraries` and `package_files` from all packages and from JANUS_CXXFLAGS.
/// Throws ProjectError if a library is missing.
void add_libraries(ProgramParts& parts, Packages const& packages,
                   PkgConfigResults const& pkg_config, Toolchain const& toolchain);

} // namespace janus::driver
