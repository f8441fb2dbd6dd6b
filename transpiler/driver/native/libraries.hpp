//! Finds the files of a program's native libraries. janusc searches for them itself, so that it can
//! report a missing library before compiling, and link again when a library changes.
#pragma once

#include "driver/building/toolchain.hpp"
#include "driver/native/pkg_config.hpp"

namespace janus::driver {

/// Returns the linker's arguments for the libraries of all packages and of JANUS_CXXFLAGS. Adds
/// each file that it has looked for to `inputs`. Throws ProjectError if a library is missing.
[[nodiscard]] Words find_libraries(Packages const& packages, PkgConfigResults const& pkg_config,
                                   Toolchain const& toolchain, Inputs& inputs);

} // namespace janus::driver
