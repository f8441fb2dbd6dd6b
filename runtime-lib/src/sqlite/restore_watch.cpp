#include "sqlite/restore_watch.hpp"

#include <utility>

#include <sqlite3.h>

#include "sqlite/sqlite_restore_mark.hpp"
#include "store/boot_time.hpp"
#include "store/replaced_store.hpp"

namespace janus::detail {

RestoreWatch::RestoreWatch(StoreFile& file, RowTables& tables, std::string const& path, Log& log)
    : file_(file), tables_(tables), path_(path), log_(log), watch_(file.connection(), path),
      read_schema_version_(file.connection(), "PRAGMA schema_version")
{}

RestoreWatch::~RestoreWatch()
{
    if (!watch_.find_change().empty()) {
        sqlite3_db_config(file_.connection().handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1,
                          nullptr);
    }
}

void RestoreWatch::check_file()
{
    if (std::string const change = watch_.find_change(); !change.empty()) {
        exit_for_replaced_store(log_, path_, change);
    }
}

void RestoreWatch::after_commit()
{
    if (watch_.has_new_checkpoint()) {
        check_file();
    }
}

// SQLite's `.restore` is an ordinary transaction, which always raises the schema version.
void RestoreWatch::check_rows()
try {
    read_schema_version_.step();
    std::int64_t const version = read_schema_version_.number(0);
    read_schema_version_.reset();
    if (version != schema_version_) {
        is_restore_unfinished_ = read_sqlite_mark(file_.connection()) != no_restore;
    }
    Duration const now = time_since_boot();
    if (version == schema_version_ && !writes_.is_check_due(now)) {
        return;
    }
    auto const owner = static_cast<std::uint64_t>(file_.own_number());
    if (!file_.has_issued_own_number() ||
        writes_.check(read_known_rows(), owner, now) != KnownWrites::Loss::none) {
        exit_for_replaced_store(log_, path_, KnownWrites::loss_text);
    }
    if (version != schema_version_) {
        watch_.locate_stamp();
    }
    schema_version_ = version;
} catch (SqliteError const& error) {
    read_schema_version_.reset();
    tables_.reset();
    // A damaged page must fail only the requests that need it.
    if (error.code() != SQLITE_CORRUPT) {
        throw;
    }
    writes_ = {};
}

std::vector<StoreRow> RestoreWatch::read_known_rows()
{
    constexpr char const* sql = "SELECT typeof(bytes) <> 'null', etag, write_id, stored_at,"
                                " revision, owner FROM grains WHERE type = ? AND key = ?";
    tables_.refresh();
    std::vector<StoreRow> rows;
    for (KnownWrites::Write const& write : writes_.all()) {
        SqliteStatement& select = tables_.statement(write.key.type, sql);
        StoreRow& row = rows.emplace_back();
        if (select.bind(1, std::string_view(write.key.type)).bind_blob(2, write.key.key).step()) {
            row.has_state = select.number(0) != 0;
            row.etag = static_cast<std::uint64_t>(select.number(1));
            row.write_id = static_cast<std::uint64_t>(select.number(2));
            row.stored_at = select.number(3);
            row.revision = static_cast<std::uint32_t>(select.number(4));
            row.owner = static_cast<std::uint64_t>(select.number(5));
        }
        select.reset();
    }
    return rows;
}

} // namespace janus::detail
