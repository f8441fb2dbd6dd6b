#pragma once
// Finds the damaged rows of a store, and keeps the repair of one row from leaving a workflow
// waiting forever. See docs/internals/damage.md.

#include <functional>
#include <ostream>
#include <string_view>

#include <janus/store.hpp>

#include "commands.hpp"
#include "delivery/stored_posts.hpp"

namespace janus::tool {

/// Returns the parts of a key, even if the row or its schema is damaged.
json::value json_of_damaged_key(Command const& command, StoreKey const& key);

/// Prints one line about a damaged row.
void report_damage(Command const& command, std::ostream& report, StoreKey const& key,
                   std::string const& problem);

/// Says whether a scan visits a row that is intact, but that a program cannot use.
enum class UnusableRows : std::uint8_t { skip, rescue };

/// Visits the intact rows that have state, in a store in which `find_damage` has `found` something.
/// Prints a line to `report` for each damaged row or other part, and returns the number of lines.
std::size_t rescue_rows(Command const& command, std::ostream& report, UnusableRows unusable,
                        std::span<detail::StoreDamage const> found,
                        std::function<void(StoreKey const&, StoreRow const&)> const& visit);

// The next three functions take folded rows, and do nothing for a grain that is not a workflow.

/// Throws Problem if the workflow in `dumped` waits for a reply that may have been delivered since.
void require_restorable_step(StoreRow const& present, StoreRow const& dumped);
/// Gives a restored row the parents that wait for the row that it replaces.
void carry_over_joiners(StoreRow const& replaced, StoreRow& restored);
/// Adds the posts that fail the `step.join` of each parent that waits for a row that is removed.
void dismiss_joiners(StoreRow const& removed, Option<detail::StoredPosts>& posts, Timestamp now);

} // namespace janus::tool
