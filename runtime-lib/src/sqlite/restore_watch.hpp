#pragma once
// RestoreWatch notices that an SQLite store was replaced or set back under this process, and then
// ends the process. See docs/internals/restores.md. Only the store's thread may use it.

#include <janus/seams.hpp>

#include "sqlite/file_watch.hpp"
#include "sqlite/store_file.hpp"

namespace janus::detail {

class RestoreWatch {
public:
    /// `path` must be absolute. The references must outlive this object. Throws SqliteError.
    RestoreWatch(StoreFile& file, std::string const& path, Log& log);
    /// Keeps the closing connection from writing its log into a file that has been replaced.
    ~RestoreWatch();

    /// Call it before each transaction, because SQLite must not touch a file that was overwritten.
    void check_file();
    /// Call it at the start of each transaction.
    void follow_schema();
    /// Returns whether the last `follow_schema` has found the mark of an unfinished restore.
    bool is_restore_unfinished() const { return is_restore_unfinished_; }
    /// Call it after `follow_schema` in each transaction that commits states.
    void before_writes() { watch_.stamp_after_checkpoint(); }
    void after_rollback() { watch_.forget_stamp(); }
    /// Checks the file again if the commit has caused a checkpoint, which would otherwise hide an
    /// overwrite that follows it.
    void after_commit();

private:
    StoreFile& file_;
    std::string const path_;
    Log& log_;
    FileWatch watch_;
    bool is_restore_unfinished_ = false;
    SqliteStatement read_schema_version_;
    std::int64_t schema_version_ = 0; // as of the last transaction
};

} // namespace janus::detail
