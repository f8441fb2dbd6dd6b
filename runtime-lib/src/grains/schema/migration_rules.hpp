#pragma once
// Decides whether a schema migration can carry all the data of a row over, without decoding it.
// Loading enforces the answer, and `janusc schema diff --store` prints it. Pure; any thread.

#include <set>

#include "schema/state_types.hpp"

namespace janus::detail {

/// What the schemas in a store tell about the releases of one grain type.
struct ReleaseHistory {
    void add(schema::Schema const& release);

    std::set<std::uint32_t> revisions;
    /// The revisions from which and to which each step has led, unless it changed no field.
    std::set<std::pair<std::uint32_t, std::uint32_t>> steps;
};

/// Returns whether the program's steps lead from that revision to its own without a gap.
bool has_all_steps(StateTypes const& types, std::uint32_t revision);

/// Explains why a row of that revision may need a step that the program lacks, or returns an empty
/// string. A revision can be raised without a step, so only the history can tell.
std::string find_missing_step(StateTypes const& types, std::uint32_t revision,
                              ReleaseHistory const& history);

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
