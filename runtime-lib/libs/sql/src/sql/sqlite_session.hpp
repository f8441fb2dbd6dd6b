#pragma once
// The users of a pool share its connections, and SQLite cannot clean one. SqliteSession therefore
// keeps a user from leaving state in a connection, and from reading what an earlier user has left.

#include <cstdint>

struct sqlite3;

namespace janus::detail {

/// A session is a transaction, or one statement outside of any. Only the connection's thread uses
/// this object, which must outlive the connection.
class SqliteSession {
public:
    /// Replaces the functions that report on earlier statements, such as `last_insert_rowid`.
    void install(sqlite3* connection);
    /// Refuses temporary tables and the pragmas that change a connection. With `is_read_only`, it
    /// refuses all pragmas that change something.
    static void restrict_statements(sqlite3* connection, bool is_read_only);
    /// Call it before each statement of the program.
    void begin_statement(sqlite3* connection);

private:
    std::int64_t changes_at_begin_ = 0;
    bool is_first_statement_ = true;
};

} // namespace janus::detail
