//! Asks pkg-config for the flags of the libraries that the janus.toml files of a program name.
#pragma once

#include "build/inputs.hpp"
#include "build/process.hpp"
#include "packages/package.hpp"

#include <map>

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

} // namespace janus::driver
