//! Finds the files of a project and their tests, whether or not its program imports them.
//! Driver only.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace janus::driver {

/// Returns the Janus files below the project's `folder`, in alphabetical order. Leaves out hidden
/// files, folders that cannot be read, CMake's build folders, `node_modules`, and other projects.
[[nodiscard]] std::vector<std::string> find_project_files(std::filesystem::path const& folder);

/// Returns the files of the project that have a `test` block, and all files in its folder `tests`,
/// so that no mistake can hide a test there.
[[nodiscard]] std::vector<std::string> find_test_files(std::filesystem::path const& folder);

} // namespace janus::driver
