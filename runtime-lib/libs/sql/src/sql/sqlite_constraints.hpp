#pragma once
// Describes a violated constraint of SQLite as PostgreSQL would, so that a program and its tests
// can tell constraints apart in one way.

#include <janus/sql.hpp>

struct sqlite3;

namespace janus::detail {

/// Converts the connection's last error, which must be SQLITE_CONSTRAINT. It reads the schema.
SqlError sqlite_violation(sqlite3* connection);

} // namespace janus::detail
