//! Decides which URLs janusc passes to git, and keeps credentials out of what git prints.
#pragma once

#include <string>
#include <string_view>

namespace janus::driver {

/// Returns why the URL is refused, without quoting it, or the empty string. An accepted URL has no
/// password, and git cannot mistake it for an option or a command.
[[nodiscard]] std::string_view git_url_problem(std::string_view url);

/// Returns whether an accepted URL is a plain path, such as `../geo.git`.
[[nodiscard]] bool is_git_path(std::string_view url);

/// Returns the lines of git's output, each after a newline and two spaces. URLs, user names and
/// the server's own lines are left out, because git's configuration may add a token to a URL.
[[nodiscard]] std::string without_git_credentials(std::string const& output);

} // namespace janus::driver
