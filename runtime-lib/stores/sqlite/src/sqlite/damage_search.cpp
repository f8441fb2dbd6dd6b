#include "sqlite/damage_search.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/error_text.hpp"
#include "sqlite/row_tables.hpp"
#include "sqlite/store_file.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

class DamageSearch {
public:
    explicit DamageSearch(SqliteConnection& connection) : connection_(connection) {}

    std::vector<StoreDamage> run()
    {
        for (auto const check : {&DamageSearch::check_parts, &DamageSearch::check_pages,
                                 &DamageSearch::check_keys, &DamageSearch::check_rows}) {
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

    // This compares each index with its table too.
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
        while (keys.step()) {
            if (StoreKey key{keys.bytes(0), keys.bytes(1)}; !can_find_row(key)) {
                found_.push_back({"the store cannot find its row", std::move(key)});
            }
        }
        keys.reset();
    }

    // A listing leaves out the erased rows, so their checksums are checked here.
    void check_rows()
    {
        SqliteStatement& rows = tables_.union_of(
            "SELECT type, key, typeof(bytes) = 'null', etag, stored_at, revision, checksum,"
            " next_reminder FROM grains NOT INDEXED");
        while (rows.step()) {
            StoreKey const key{rows.bytes(0), rows.bytes(1)};
            StoreRow const row{.bytes = {},
                               .etag = static_cast<std::uint64_t>(rows.number(3)),
                               .stored_at = RowTime(rows.number(4)),
                               .revision = static_cast<std::uint32_t>(rows.number(5)),
                               .checksum = static_cast<std::uint64_t>(rows.number(6)),
                               .next_reminder = RowTime(rows.number(7))};
            if (rows.number(2) != 0 && written_checksum(key, row) != 0) {
                found_.push_back({false_erasure_text, key});
            } else if (!can_find_row(key)) {
                found_.push_back({"the index does not lead to its row", key});
            }
        }
        rows.reset();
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

std::vector<StoreDamage> find_sqlite_damage(std::string const& address)
try {
    SqliteConnection connection(address);
    connection.wait_when_busy();
    connection.forbid_changes();
    bool const opens = can_open(connection);
    connection.only_read();
    connection.run("BEGIN");
    std::vector<StoreDamage> found = DamageSearch(connection).run();
    if (!opens) {
        found.push_back({"the file is cut off, or one of its definitions is damaged"});
    }
    return found;
} catch (SqliteError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
