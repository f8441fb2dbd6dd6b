//! Copies git commits into the package folder. Nothing in a repository is ever executed.
#pragma once

#include <filesystem>
#include <stdexcept>
#include <string>

namespace janus::driver {

/// The message says why a commit cannot be fetched. It contains no credentials.
struct FetchError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Returns the absolute folder that has one subfolder for each fetched commit. It is
/// $JANUS_PACKAGE_DIR, or else `packages` in the build cache, where nothing is evicted.
[[nodiscard]] std::filesystem::path fetched_packages_folder();

/// Creates the subfolder for a commit, which appears completely or not at all. Several processes
/// may do so at once. `url` must have no `git_url_problem`, and must not be a relative path. Throws
/// FetchError and std::filesystem::filesystem_error.
void fetch_commit(std::string const& url, std::string const& commit);

} // namespace janus::driver
