#include "sqlite/row_export.hpp"

#include <filesystem>

#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/error_text.hpp"
#include "sqlite/row_tables.hpp"
#include "sqlite/sqlite_restore_mark.hpp"
#include "sqlite/store_file.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

constexpr char const* exported_rows_sql =
    "SELECT type, key, bytes, etag, stored_at, revision, checksum, next_reminder FROM grains";

class RowExport {
public:
    RowExport(SqliteConnection& connection, RowVisitor const& visit)
        : connection_(connection), visit_(visit)
    {}

    void run()
    {
        tables_.refresh();
        visit_all(tables_.union_of(exported_rows_sql));
        if (error_) {
            visit_by_keys();
            throw *error_;
        }
    }

private:
    // A scan ends at the first damaged page, but the index still leads to the rows after that page.
    void visit_by_keys()
    {
        static std::string const sql =
            std::string(exported_rows_sql) + " WHERE type = ? AND key = ?";
        SqliteStatement& keys = tables_.union_of("SELECT type, key FROM grains", "ORDER BY 1, 2");
        while (try_step(keys)) {
            StoreKey const key{keys.bytes(0), keys.bytes(1)};
            SqliteStatement& row = tables_.statement(key.type, sql.c_str());
            visit_all(row.bind(1, std::string_view(key.type)).bind_blob(2, key.key));
        }
    }

    void visit_all(SqliteStatement& rows)
    {
        while (try_step(rows)) {
            StoreKey const key{rows.bytes(0), rows.bytes(1)};
            StoreRow row{.has_state = !rows.is_null(2),
                         .bytes = rows.bytes(2),
                         .etag = static_cast<std::uint64_t>(rows.number(3)),
                         .stored_at = RowTime(rows.number(4)),
                         .revision = static_cast<std::uint32_t>(rows.number(5)),
                         .checksum = static_cast<std::uint64_t>(rows.number(6)),
                         .next_reminder = RowTime(rows.number(7))};
            row.checksum = written_checksum(key, row);
            if (row.has_state && row.bytes.empty()) {
                pieces_.bind(1, std::string_view(key.type)).bind_blob(2, key.key);
                while (try_step(pieces_)) {
                    row.bytes += pieces_.bytes(0);
                }
            }
            visit_(key, std::move(row));
        }
    }

    // Resets the statement at its end, and at a damaged page.
    bool try_step(SqliteStatement& statement)
    {
        try {
            if (statement.step()) {
                return true;
            }
        } catch (SqliteError const& error) {
            if (error.code() != SQLITE_CORRUPT) {
                throw;
            }
            error_ = error;
        }
        statement.reset();
        return false;
    }

    SqliteConnection& connection_;
    RowVisitor const& visit_;
    RowTables tables_{connection_};
    SqliteStatement pieces_{connection_,
                            "SELECT bytes FROM pieces WHERE type = ? AND key = ? ORDER BY etag"};
    std::optional<SqliteError> error_;
};

} // namespace

void export_sqlite_rows(std::string const& address, RowVisitor const& visit)
try {
    if (!std::filesystem::is_regular_file(address)) {
        throw StoreError(fmt::format("there is no store '{}'", address));
    }
    SqliteConnection connection(address);
    connection.wait_when_busy();
    connection.only_read();
    connection.run("BEGIN");
    require_sqlite_store(connection, address);
    require_finished_restore(address, read_sqlite_mark(connection));
    RowExport(connection, visit).run();
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
