#pragma once
// Makes an SQLite database in memory depend only on the seed of a simulation.

struct sqlite3;

namespace janus::detail {

/// Returns the name of a VFS whose clock is that of the calling actor's node.
char const* simulated_sqlite_vfs();

/// Makes `random` and `randomblob` use the calling actor's node, and forbids the use of files.
void isolate_sqlite(sqlite3* connection);

} // namespace janus::detail
