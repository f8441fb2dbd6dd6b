#pragma once
// Options whose value is a duration.

#include <optional>
#include <string>

#include <janus/values/time_values.hpp>

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace janus::detail {

/// Parses a duration such as `1500` (milliseconds), `1500ms`, `30s`, `5m`, `48h` or `7d`. Returns
/// nothing for any other text, and for more than 50 years.
std::optional<Duration> read_duration(std::string const& text);

/// Returns a text that `read_duration` accepts, in the largest unit that loses nothing.
std::string duration_text(Duration time);

/// Adds an option that stores a duration in `target`, whose present value is the default.
CLI::Option* add_duration(CLI::App& app, std::string const& name, Duration& target,
                          std::string const& help);

} // namespace janus::detail
