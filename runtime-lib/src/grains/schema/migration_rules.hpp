#pragma once
// Decides from a row's layout alone whether a schema migration can carry all of its data over.
// Loading enforces the answer, and `janusc schema diff --store` prints it. Pure; any thread.

#include "schema/state_types.hpp"

namespace janus::detail {

/// Explains why a row with the fields `stored` cannot pass through the steps from its revision, or
/// returns an empty string. A step must read each field with its stored type, and each stored value
/// must be kept or read by a step, because its own step may have been deleted.
std::string find_migration_problem(StateTypes const& types, Layout const& stored,
                                   std::uint32_t revision);

/// Words the refusal of an older row for which there is no step, although it has a field that the
/// program lacks and lacks the program's field `absent`.
std::string describe_missing_step(std::uint32_t revision, std::string_view absent);

/// Returns whether none of these ways of reading one stored field reads the part at `path`.
bool is_unread_by_all(std::span<std::vector<LayoutDifference> const> readings,
                      std::string_view path);

} // namespace janus::detail
