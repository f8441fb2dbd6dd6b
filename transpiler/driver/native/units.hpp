//! Decides which files the C++ compiler compiles, and with which folders and macros.
#pragma once

#include "build/program_builder.hpp"
#include "driver/compile.hpp"
#include "driver/native/pkg_config.hpp"

namespace janus::driver {

/// Returns the generated sources of a program, followed by the `sources` of its packages. Throws
/// ProjectError if a source or an include folder is missing, after adding it to `inputs`.
[[nodiscard]] std::vector<Unit> plan_units(Result const& result, LoadOptions const& load,
                                           PkgConfigResults const& pkg_config, Inputs& inputs);

} // namespace janus::driver
