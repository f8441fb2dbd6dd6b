#pragma once
// Turns the options that components declare into those of CLI11.

#include "node/component.hpp"

namespace CLI {
class App;
}

namespace janus::detail {

/// Adds the options in the order of their positions.
void add_options(CLI::App& app, std::vector<OptionSpec> const& specs);

} // namespace janus::detail
