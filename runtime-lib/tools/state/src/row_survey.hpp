#pragma once
// Reads all rows of a store that may be damaged. See docs/internals/damage.md.

#include <functional>
#include <ostream>

#include "commands.hpp"

namespace janus::tool {

/// Prints one line about a damaged row.
void report_damage(Command const& command, std::ostream& report, StoreKey const& key,
                   std::string const& problem);

/// Says whether `for_each_row` visits a row that is intact, but that a program cannot use.
enum class UnusableRows : std::uint8_t { skip, rescue };

/// Visits the intact rows that have state, and with `rescue` as of one moment.
/// Prints a line to `report` for each damaged row or other part, and returns the number of lines.
std::size_t for_each_row(Command const& command, std::ostream& report, UnusableRows unusable,
                         std::function<void(StoreKey const&, StoreRow const&)> const& visit);

} // namespace janus::tool
