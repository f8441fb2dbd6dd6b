//! Finds the files of a project and their tests, and completes a command line from janus.toml.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "driver/command_line.hpp"
#include "packages/package_graph.hpp"

namespace janus::driver {

/// Returns the Janus files below the project's `folder` in alphabetical order, whether or not its
/// program imports them. Leaves out hidden files, folders that cannot be read, CMake's build
/// folders, `node_modules`, and other projects.
[[nodiscard]] std::vector<std::string> find_project_files(std::filesystem::path const& folder);

/// Returns the files of the project that have a `test` block, and all files in its folder `tests`,
/// so that no mistake can hide a test there.
[[nodiscard]] std::vector<std::string> find_test_files(std::filesystem::path const& folder);

/// Lets `load` find the `imports` and the packages of the project in `folder`. Throws ProjectError.
void add_search_paths(LoadOptions& load, Project const& project,
                      std::filesystem::path const& folder, PackageSearch const& search = {});

/// Makes `load` read all modules of its first package, whose entry file need not import them.
void add_package_modules(LoadOptions& load);

/// Applies the project whose folder is the only operand, or else that of the working folder. Only
/// `check` and `doc` take a folder, because a program reads janus.toml in the working folder.
/// Throws ProjectError, also if there is no file to work on in the end.
void apply_project(CommandLine& line, PackageSearch const& search = {});

} // namespace janus::driver
