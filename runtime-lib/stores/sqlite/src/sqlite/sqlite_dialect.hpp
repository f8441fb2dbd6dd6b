#pragma once
// The SQL for views that is specific to SQLite.

#include "store/view/view_sql.hpp"

namespace janus::detail {

/// Returns the dialect, which is never destroyed, because a store may still be open at exit.
SqlDialect const& sqlite_dialect();

} // namespace janus::detail
