#pragma once
// RestoreWatch notices that an SQLite store was replaced or set back under this process, and then
// ends the process. Once a second it raises the counter of this process, on a thread and a
// connection of its own. See docs/internals/restores.md.

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "seams/threads.hpp"
#include "sqlite/store_file.hpp"

namespace janus::detail {

class RestoreWatch {
public:
    /// `path` must be absolute. The references must outlive this object. Throws SqliteError.
    RestoreWatch(StoreFile& file, std::string const& path, Log& log);
    /// Keeps the closing connection from writing its log into a file that has been replaced.
    ~RestoreWatch();

    /// Compares the inodes and the counter. Call it, on any thread, before opening a connection.
    void check_store();

    // Only the store's thread may call the other methods.

    /// Compares the inodes. Call it before each transaction that writes.
    void before_writing() { check_files(file_.connection()); }
    /// Call it at the start of each transaction. Throws SqliteError.
    void follow_schema();
    /// Returns whether the last `follow_schema` has found the mark of an unfinished restore.
    bool is_restore_unfinished() const { return is_restore_unfinished_; }

private:
    std::string find_replaced_file(SqliteConnection& connection) const;
    void check_files(SqliteConnection& connection) const;
    bool has_lost_counter();
    void raise_counter();

    StoreFile& file_;
    std::string const path_;
    Log& log_;
    std::string const resolved_path_; // without symbolic links; the log is next to this path
    std::string const log_path_ = resolved_path_ + "-wal";
    FileId const file_id_ = FileId::of(path_).value_or(FileId());
    FileId const log_id_ = FileId::of(log_path_).value_or(FileId());
    bool is_restore_unfinished_ = false;
    SqliteStatement read_schema_version_;
    std::int64_t schema_version_ = 0; // as of the last transaction
    Lock connection_lock_;            // guards the next two fields
    SqliteConnection connection_;
    std::int64_t counter_ = 0; // the last value whose commit has succeeded
    AlarmThread alarm_;
};

} // namespace janus::detail
