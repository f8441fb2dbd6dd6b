#pragma once
// Reads a page of a table from the store, and lays the grain's own changes over it.

#include <janus/task.hpp>

#include "tables/grain_tables.hpp"

namespace janus::detail {

/// All entries that a table has in a range, as its grain sees them.
struct TablePage {
    KeyRange keys;
    Entries entries;
};

/// Yields a page whose range is a start of `query.keys` that is not empty. It may have fewer
/// entries than the query allows, even none. It waits through an outage of the store. If the
/// store's entries are damaged or belong to another state of the grain, the incarnation ends
/// instead.
Task<TablePage> read_page(GrainActivation& grain, EntryQuery query);

} // namespace janus::detail
