//! Finds the files of a project that contain tests, whether or not its program imports them.
//! Driver only.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace janus::driver {

/// Returns the Janus files below the project's `folder` that have a `test` block, in alphabetical
/// order. Leaves out hidden files, folders that cannot be read, CMake's build folders,
/// `node_modules`, and other projects.
[[nodiscard]] std::vector<std::string> find_test_files(std::filesystem::path const& folder);

} // namespace janus::driver
