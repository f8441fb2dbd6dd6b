#include "sqlite/sqlite_restore_mark.hpp"

#include <algorithm>

#include <janus/store.hpp>

#include "sqlite/error_text.hpp"

namespace janus::detail {

// A table that has lost its row still marks the store.
RestoreMark read_sqlite_mark(SqliteConnection& connection)
{
    if (connection.number("SELECT count(*) FROM pragma_table_info('janus_restore')") == 0) {
        return no_restore;
    }
    return std::max(static_cast<RestoreMark>(connection.number("SELECT dump FROM janus_restore")),
                    restore_of_any_dump);
}

void write_sqlite_mark(SqliteConnection& connection, RestoreMark mark)
{
    connection.run("DROP TABLE IF EXISTS janus_restore");
    if (mark != no_restore) {
        connection.run("CREATE TABLE janus_restore (dump INTEGER NOT NULL)");
        SqliteStatement(connection, "INSERT INTO janus_restore VALUES (?)").bind(1, mark).run();
    }
}

RestoreMark SqliteMarking::read_restore_mark()
{
    return replace_restore_mark(no_restore, no_restore);
}

// Syncing this commit also syncs all earlier ones, because they precede it in the log.
RestoreMark SqliteMarking::replace_restore_mark(RestoreMark expected, RestoreMark wanted)
try {
    SqliteConnection connection(path_);
    connection.wait_when_busy();
    connection.run("PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; BEGIN IMMEDIATE");
    if (RestoreMark const found = read_sqlite_mark(connection); found != expected) {
        return found;
    }
    write_sqlite_mark(connection, wanted);
    connection.run("COMMIT");
    return wanted;
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(path_, error));
}

} // namespace janus::detail
