#pragma once
// Decides whether a schema migration can carry all the data of a row over, without decoding it.
// Loading enforces the answer, and `janusc schema diff --store` prints it. Pure; any thread.

#include "schema/state_types.hpp"

namespace janus::detail {

/// Explains which step a row of that revision lacks on its way to the program's revision, or
/// returns an empty string. Nothing in a row or a store can show that a deleted step has changed no
/// value.
std::string find_missing_step(StateTypes const& types, std::uint32_t revision);

/// Returns whether no step from that revision on mentions the field. A schema migration keeps
/// everything in such a field, even what the program does not know.
bool is_left_alone(StateTypes const& types, std::uint32_t revision, std::uint32_t tag);

/// Explains why a row with the fields `stored` cannot pass through the steps from its revision, or
/// returns an empty string. A step must read each field with its stored type, and must not drop
/// a part of a field that it has not read.
std::string find_migration_problem(StateTypes const& types, Layout const& stored,
                                   std::uint32_t revision);

/// Returns whether none of these ways of reading one stored field reads the part at `path`.
bool is_unread_by_all(std::span<std::vector<LayoutDifference> const> readings,
                      std::string_view path);

} // namespace janus::detail
