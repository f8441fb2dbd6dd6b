#pragma once
// Closing any descriptor of a file releases all POSIX locks that the process has on that file. A
// program that merely reads a database would thus let another process delete its log. See
// docs/internals/damage.md.

namespace janus::detail {

/// Makes SQLite use locks that only SQLite can release, for all files that it opens from now on in
/// this process. They conflict with the POSIX locks of other processes. Any thread may call it
/// repeatedly.
void make_sqlite_locks_last();

} // namespace janus::detail
