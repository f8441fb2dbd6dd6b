#include "sqlite/restore_watch.hpp"

#include <sqlite3.h>

#include "sqlite/sqlite_restore_mark.hpp"
#include "store/replaced_store.hpp"

namespace janus::detail {

RestoreWatch::RestoreWatch(StoreFile& file, std::string const& path, Log& log)
    : file_(file), path_(path), log_(log), watch_(file.connection(), path),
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

void RestoreWatch::follow_schema()
try {
    read_schema_version_.step();
    std::int64_t const version = read_schema_version_.number(0);
    read_schema_version_.reset();
    if (version != schema_version_) {
        is_restore_unfinished_ = read_sqlite_mark(file_.connection()) != no_restore;
        watch_.locate_stamp();
    }
    schema_version_ = version;
} catch (SqliteError const& error) {
    read_schema_version_.reset();
    // A damaged page must fail only the requests that need it.
    if (error.code() != SQLITE_CORRUPT) {
        throw;
    }
}

} // namespace janus::detail
