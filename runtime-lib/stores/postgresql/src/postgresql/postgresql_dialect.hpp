#pragma once
// The SQL for views that is specific to PostgreSQL.

#include "store/view/view_sql.hpp"

namespace janus::detail {

/// Returns the dialect, which is never destroyed, because a store may still be open at exit.
SqlDialect const& postgresql_dialect();
/// Returns the dialect of a store with buckets. Its indexes are those of `postgresql_dialect`.
SqlDialect const& citus_dialect();

} // namespace janus::detail
