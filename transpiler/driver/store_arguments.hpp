//! Checks and redacts the arguments that name a store. janusc only passes them on to the runtime.
#pragma once

#include <string>
#include <vector>

namespace janus::driver {

/// Checks the value of --store for CLI11. Returns the problem, or the empty string if there is
/// none. An empty value is refused, because another store would silently take its place.
[[nodiscard]] std::string store_problem(std::string const& value);

/// Returns `message` with `(hidden)` in place of each argument that may contain a password. Of an
/// argument `--name=value`, only the value is hidden.
[[nodiscard]] std::string without_passwords(std::string message,
                                            std::vector<std::string> arguments);

} // namespace janus::driver
