//! Checks the URLs of git repositories, and copies their commits into the package folder. Nothing
//! in a repository is ever executed, and credentials are kept out of what git prints.
#pragma once

#include <filesystem>
#include <stdexcept>
#include <string>
#include <string_view>

namespace janus::driver {

/// Returns why the URL is refused, without quoting it, or the empty string. An accepted URL has no
/// password, and git cannot mistake it for an option or a command.
[[nodiscard]] std::string_view git_url_problem(std::string_view url);

/// Returns whether an accepted URL is a plain path, such as `../geo.git`.
[[nodiscard]] bool is_git_path(std::string_view url);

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
