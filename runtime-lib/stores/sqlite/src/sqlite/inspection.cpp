// RowExport reads every row that a damaged file still yields, and DamageSearch lists the damage.
// Each works in one transaction of a connection that cannot write.
#include "sqlite/inspection.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/entry_rows.hpp"
#include "sqlite/grain_rows.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/store_file.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

// -- rows

namespace {

constexpr char const* exported_rows_sql =
    "SELECT type, key, bytes, etag, stored_at, revision, checksum, next_reminder, indexed_fields,"
    " plain_fields FROM grains";

enum class AtDamage : std::uint8_t { stop, rescue };

// Visits all rows. A rescue may visit a row twice, and throws the error at the end.
class RowExport {
public:
    RowExport(SqliteConnection& connection, RowVisitor const& visit)
        : connection_(connection), visit_(visit)
    {}

    void run(std::string_view order, AtDamage at_damage)
    {
        tables_.refresh();
        at_damage_ = at_damage;
        visit_all(tables_.union_of(exported_rows_sql, order));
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
                         .next_reminder = RowTime(rows.number(7)),
                         .columns = {rows.bytes(8), rows.bytes(9)}};
            row.checksum = written_checksum(key, row);
            if (row.has_state && row.bytes.empty()) {
                pieces_.bind(1, std::string_view(key.type)).bind_blob(2, key.key);
                while (try_step(pieces_)) {
                    row.bytes += pieces_.view(0);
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
            if (error.code() != SQLITE_CORRUPT || at_damage_ == AtDamage::stop) {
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
    AtDamage at_damage_ = AtDamage::stop;
    std::optional<SqliteError> error_;
};

void read_in_snapshot(std::string const& address, auto const& read)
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
    connection.try_run(large_cache_sql);
    read(connection);
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace

void export_sqlite_rows(std::string const& address, RowVisitor const& visit)
{
    read_in_snapshot(
        address, [&](SqliteConnection& file) { RowExport(file, visit).run("", AtDamage::rescue); });
}

void export_sqlite_in_order(std::string const& address, OrderedExport const& wanted)
{
    read_in_snapshot(address, [&](SqliteConnection& file) {
        std::optional<SqliteStatement> entries;
        if (has_entry_tables(file) && file.number("SELECT 1 FROM janus_tables LIMIT 1") != 0) {
            entries.emplace(file, R"(
                SELECT tag, e.key, value, checksum FROM janus_tables t INDEXED BY janus_tables_tag
                CROSS JOIN janus_entries e INDEXED BY janus_entries_key USING (id)
                WHERE type = ?1 AND t.key = ?2 ORDER BY tag, e.key)");
        }
        RowVisitor const visit = [&](StoreKey const& key, StoreRow row) {
            wanted.visit(key, std::move(row));
            if (entries) {
                entries->bind(1, std::string_view(key.type)).bind_blob(2, key.key);
                while (entries->step()) {
                    wanted.visit_entry(static_cast<TableTag>(entries->number(0)), entries->view(1),
                                       entries->view(2),
                                       static_cast<std::int32_t>(entries->number(3)));
                }
                entries->reset();
            }
        };
        RowExport(file, visit)
            .run(wanted.needs_order_of_rows ? "ORDER BY 1, 2" : "", AtDamage::stop);
    });
}

// -- damage

namespace {

// Runs independent checks. One that cannot finish is itself reported as damage.
class DamageSearch {
public:
    explicit DamageSearch(SqliteConnection& connection) : connection_(connection) {}

    std::vector<StoreDamage> run()
    {
        for (auto const check :
             {&DamageSearch::check_parts, &DamageSearch::check_pages, &DamageSearch::check_keys,
              &DamageSearch::check_rows, &DamageSearch::check_entries}) {
            try {
                tables_.refresh();
                (this->*check)();
            } catch (SqliteError const& error) {
                tables_.reset();
                found_.push_back({fmt::format("a check could not finish: {}", error.what())});
            }
        }
        return std::move(found_);
    }

private:
    void check_parts()
    {
        if (std::string const part = find_unfitting_part(connection_); !part.empty()) {
            found_.push_back({fmt::format("the store is damaged: {}", part)});
        }
    }

    // This looks each row up in each index too, so the next two checks only name the damaged rows.
    void check_pages()
    {
        for (SqliteStatement check(connection_, "PRAGMA integrity_check(10)"); check.step();) {
            if (std::string line = check.bytes(0); line != "ok") {
                std::ranges::replace(line, '\n', ' ');
                found_.push_back({fmt::format("the file is damaged: {}", line)});
            }
        }
    }

    bool can_find_row(StoreKey const& key)
    {
        SqliteStatement& find = tables_.statement(
            key.type, "SELECT 1 FROM grains AS found WHERE type = ?1 AND key = ?2 AND"
                      " (SELECT type = ?1 AND key = ?2 FROM grains WHERE rowid = found.rowid)");
        bool is_found = false;
        try {
            is_found = find.bind(1, std::string_view(key.type)).bind_blob(2, key.key).step();
        } catch (SqliteError const&) { // the lookup has met a damaged page
        }
        find.reset();
        return is_found;
    }

    // This order makes SQLite read only the index, which still has the keys of a damaged page.
    void check_keys()
    {
        SqliteStatement& keys = tables_.union_of("SELECT type, key FROM grains", "ORDER BY 1, 2");
        while (!found_.empty() && keys.step()) {
            if (StoreKey key{keys.bytes(0), keys.bytes(1)}; !can_find_row(key)) {
                found_.push_back({"the store cannot find its row", std::move(key)});
            }
        }
        keys.reset();
    }

    void check_rows()
    {
        SqliteStatement& rows = tables_.union_of("SELECT type, key FROM grains NOT INDEXED");
        while (!found_.empty() && rows.step()) {
            if (StoreKey key{rows.bytes(0), rows.bytes(1)}; !can_find_row(key)) {
                found_.push_back({"the index does not lead to its row", std::move(key)});
            }
        }
        rows.reset();
    }

    void check_entries()
    {
        if (has_entry_tables(connection_) &&
            connection_.number("SELECT 1 FROM janus_entries"
                               " WHERE id NOT IN (SELECT id FROM janus_tables) LIMIT 1") != 0) {
            found_.push_back({lost_table_text});
        }
    }

    SqliteConnection& connection_;
    RowTables tables_{connection_};
    std::vector<StoreDamage> found_;
};

bool can_open(SqliteConnection& connection)
try {
    connection.run("SELECT count(*) FROM sqlite_master");
    return true;
} catch (SqliteError const& error) {
    if (error.code() != SQLITE_CORRUPT) {
        throw;
    }
    return false;
}

} // namespace

std::vector<StoreDamage> find_sqlite_damage(std::string const& address, DamageCheck)
try {
    SqliteConnection connection(address);
    connection.wait_when_busy();
    connection.forbid_changes();
    bool const opens = can_open(connection);
    connection.only_read();
    connection.run("BEGIN");
    connection.try_run(large_cache_sql);
    std::vector<StoreDamage> found = DamageSearch(connection).run();
    if (!opens) {
        found.push_back({"the file is cut off, or one of its definitions is damaged"});
    }
    return found;
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
