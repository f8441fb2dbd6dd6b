#pragma once
// The SQL views of a store in memory. Each statement runs on a copy of the exposed fields, in an
// SQLite database that has the tables, indexes and views of a real store.

#include "sql/session.hpp"

namespace janus::detail {

class GrainHost;

/// Returns the source for `sql.views()`. The host must have a store whose rows are in memory, and
/// must outlive the source's sessions.
std::shared_ptr<SqlSource> source_of_memory_views(GrainHost& host, SqlOptions options,
                                                  bool is_simulated);

} // namespace janus::detail
