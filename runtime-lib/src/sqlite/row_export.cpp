#include "sqlite/row_export.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "sqlite/error_text.hpp"
#include "sqlite/row_tables.hpp"
#include "sqlite/store_file.hpp"

namespace janus::detail {

namespace {

void visit_sqlite_rows(SqliteConnection& connection, RowVisitor const& visit)
{
    RowTables tables(connection);
    tables.refresh();
    SqliteStatement& rows = tables.union_of(
        "SELECT type, key, bytes, etag, stored_at, revision, checksum, next_reminder FROM grains");
    SqliteStatement pieces(connection,
                           "SELECT bytes FROM pieces WHERE type = ? AND key = ? ORDER BY etag");
    while (rows.step()) {
        StoreKey const key{rows.bytes(0), rows.bytes(1)};
        StoreRow row{.has_state = !rows.is_null(2),
                     .bytes = rows.bytes(2),
                     .etag = static_cast<std::uint64_t>(rows.number(3)),
                     .stored_at = rows.number(4),
                     .revision = static_cast<std::uint32_t>(rows.number(5)),
                     .checksum = static_cast<std::uint64_t>(rows.number(6)),
                     .next_reminder = rows.number(7)};
        if (row.has_state && row.bytes.empty()) {
            for (pieces.bind(1, std::string_view(key.type)).bind_blob(2, key.key); pieces.step();) {
                row.bytes += pieces.bytes(0);
            }
            pieces.reset();
        }
        visit(key, std::move(row));
    }
}

} // namespace

void export_sqlite_rows(std::string const& address, RowVisitor const& visit)
try {
    if (!std::filesystem::is_regular_file(address)) {
        throw StoreError(fmt::format("there is no store '{}'", address));
    }
    SqliteConnection connection(address);
    connection.wait_when_busy();
    connection.forbid_changes();
    connection.run("BEGIN");
    require_sqlite_store(connection, address);
    visit_sqlite_rows(connection, visit);
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
