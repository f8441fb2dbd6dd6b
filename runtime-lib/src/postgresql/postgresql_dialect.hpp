#pragma once
// The SQL for views that is specific to PostgreSQL.

#include "store/view/sql_dialect.hpp"

namespace janus::detail {

/// Returns the dialect, which is never destroyed, because a store may still be open at exit.
SqlDialect const& postgresql_dialect();
/// Returns the dialect for queries on a store with buckets. Its indexes and SQL views are those of
/// `postgresql_dialect`.
SqlDialect const& citus_query_dialect();

} // namespace janus::detail
