#pragma once
// Turns the options that components declare into those of CLI11, converts their durations, and
// finds the option that a misspelt name probably means.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "node/component.hpp"

namespace CLI {
class App;
} // namespace CLI

namespace janus::detail {

/// Parses a duration such as `1500` (milliseconds), `1500ms`, `30s`, `5m`, `48h` or `7d`. Returns
/// nothing for any other text, and for more than 50 years.
std::optional<Duration> read_duration(std::string const& text);

/// Returns a text that `read_duration` accepts, in the largest unit that loses nothing.
std::string duration_text(Duration time);

/// Adds the options in the order of their positions.
void add_options(CLI::App& app, std::vector<OptionSpec> const& specs);

/// Returns a phrase such as "; did you mean 'store'?", or the empty string if none of the `known`
/// names is within a few edits of `name`.
std::string suggest_option(std::string_view name, std::vector<std::string> const& known);

} // namespace janus::detail
