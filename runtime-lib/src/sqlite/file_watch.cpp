#include "sqlite/file_watch.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <utility>

#include <fmt/format.h>
#include <sqlite3.h>

#include "platform/platform.hpp"
#include "sqlite/log_index.hpp"
#include "sqlite/process_lock.hpp"

namespace janus::detail {

namespace {

// The first three pages hold the header and the numbers of the processes that have used the store.
constexpr int watched_head_bytes = 3 * 4'096;
// A table's only row is at the end of its page, and no page is smaller than this.
constexpr int watched_stamp_bytes = 512;

// No checkpoint takes a file out of WAL mode or lowers its schema cookie, which is big-endian. The
// offsets are those of https://sqlite.org/fileformat.html.
bool can_checkpoint_lead_to(std::string_view head, std::string_view former_head)
{
    constexpr std::size_t journal_mode = 18;
    constexpr std::size_t schema_cookie = 40;
    return former_head.empty() ||
           (head[journal_mode] == former_head[journal_mode] &&
            head.substr(schema_cookie, 4) >= former_head.substr(schema_cookie, 4));
}

} // namespace

// The checkpoint puts this process's number into the head, which then differs from earlier copies.
FileWatch::FileWatch(SqliteConnection& connection, std::string const& path)
    : connection_(connection), path_(path),
      resolved_path_(sqlite3_db_filename(connection.handle(), "main")),
      log_path_(resolved_path_ + "-wal"),
      stamp_(connection, "REPLACE INTO stamp (rowid, value) VALUES (1, randomblob(8))")
{
    sqlite3_file_control(connection.handle(), "main", SQLITE_FCNTL_FILE_POINTER, &file_);
    connection.try_run("PRAGMA wal_checkpoint(PASSIVE)");
    log_ = status_of(log_path_).value_or(Status());
    status_ = status_of(path_).value_or(Status());
    companions_ = {{resolved_path_ + "-shm", "index of the write-ahead log"},
                   {log_path_, "write-ahead log"},
                   {lock_path_of(path_), "lock file"}};
    for (Companion& file : companions_) {
        file.status = status_of(file.path);
    }
}

// Returns nothing after an error that says nothing about the file, such as a lack of memory.
std::optional<FileWatch::Status> FileWatch::status_of(std::string const& path)
{
    struct stat found{};
    if (::stat(path.c_str(), &found) != 0) {
        return errno == ENOENT || errno == ENOTDIR ? std::optional(Status()) : std::nullopt;
    }
    timespec const time = platform::modification_time(found);
    return Status{{found.st_dev, found.st_ino},
                  found.st_size,
                  (std::int64_t{time.tv_sec} & 0xFFFF'FFFF) * 1'000'000'000 + time.tv_nsec};
}

// Returns nothing while a checkpoint of any process runs.
std::optional<FileWatch::Checkpoints> FileWatch::finished_checkpoints() const
{
    std::optional<LogIndex> const index = LogIndex::of(connection_);
    if (!index || index->attempted_frames != index->copied_frames) {
        return std::nullopt;
    }
    return Checkpoints{index->salts[0], index->salts[1], index->copied_frames};
}

// It reads through SQLite's descriptor, because closing another one would release SQLite's locks.
std::optional<std::string> FileWatch::read_head() const
{
    std::string head(watched_head_bytes + watched_stamp_bytes, '\0');
    auto const read = [this](char* target, int size, std::int64_t offset) {
        int const code = file_->pMethods->xRead(file_, target, size, offset);
        return code == SQLITE_OK || code == SQLITE_IOERR_SHORT_READ;
    };
    if (!read(head.data(), watched_head_bytes, 0) ||
        !read(head.data() + watched_head_bytes, watched_stamp_bytes, stamp_offset_)) {
        return std::nullopt;
    }
    return head;
}

void FileWatch::locate_stamp()
{
    std::int64_t const page_end = connection_.number(
        "SELECT rootpage * page_size FROM sqlite_master, pragma_page_size WHERE name = 'stamp'");
    std::int64_t const offset = std::max<std::int64_t>(page_end - watched_stamp_bytes, 0);
    if (std::exchange(stamp_offset_, offset) != offset) {
        checkpoints_.reset(); // `head_` has the bytes of another page
    }
}

void FileWatch::stamp_after_checkpoint()
try {
    std::optional<Checkpoints> const present = finished_checkpoints();
    if (!is_stamp_damaged_ && (std::exchange(stamped_at_, present) != present || !present)) {
        stamp_.run();
    }
} catch (SqliteError const& error) {
    // A damaged page must fail only the requests that need it, so the next attempt has no stamp.
    is_stamp_damaged_ = error.code() == SQLITE_CORRUPT;
    throw;
}

std::string FileWatch::find_change()
{
    std::optional<Status> const status = status_of(path_);
    if (!status) {
        return {};
    }
    if (status->identity != status_.identity) {
        // The former file may still exist under another name, and should then be complete.
        connection_.try_run("PRAGMA wal_checkpoint(FULL)");
        std::string const reason = "its file was deleted, moved or replaced";
        bool const has_only_link_changed =
            status_of(resolved_path_).value_or(Status()).identity == status_.identity;
        return has_only_link_changed ? reason : set_log_aside(reason);
    }
    // SQLite has mapped the index into memory, and could not even read a part that was cut off.
    Companion const& index = companions_.front();
    if (auto const present = status_of(index.path); present && index.status &&
                                                    present->identity == index.status->identity &&
                                                    present->size < index.status->size) {
        return fmt::format("its {} was cut off", index.name);
    }
    if (*status != status_ || has_new_checkpoint()) {
        if (std::string change = find_overwrite(); !change.empty()) {
            return change;
        }
    }
    // A process that starts now would not share the locks and the log of this one.
    for (Companion const& file : companions_) {
        std::optional<Status> const present = status_of(file.path);
        if (present && present->identity != file.status.value_or(*present).identity) {
            return fmt::format("its {} was deleted or replaced", file.name);
        }
    }
    return lacks_last_commit(connection_) ? "its write-ahead log was cut off or overwritten" : "";
}

// In WAL mode, only a checkpoint writes to the file. A new modification time alone proves nothing,
// because `touch` and backup tools set it too.
std::string FileWatch::find_overwrite()
{
    std::optional<Checkpoints> const checkpoints = finished_checkpoints();
    std::optional<Status> const status = status_of(path_);
    std::optional<std::string> head = read_head();
    if (!status || status->identity != status_.identity || !head) {
        return {};
    }
    bool const is_stable = checkpoints && finished_checkpoints() == checkpoints;
    bool const must_be_unchanged = is_stable && checkpoints == checkpoints_;
    if (must_be_unchanged ? *head != head_ || status->size != status_.size
                          : !can_checkpoint_lead_to(*head, head_)) {
        return set_log_aside("its file was overwritten");
    }
    status_ = *status;
    head_ = *std::move(head);
    checkpoints_ = is_stable ? checkpoints : std::nullopt;
    return {};
}

// SQLite would apply the log of the former file to the new one, which would corrupt the new file.
std::string FileWatch::set_log_aside(std::string const& reason)
{
    std::string const aside = log_path_ + ".replaced";
    if (status_of(log_path_).value_or(Status()).identity != log_.identity ||
        std::rename(log_path_.c_str(), aside.c_str()) != 0) {
        return reason;
    }
    std::remove((resolved_path_ + "-shm").c_str());
    return fmt::format("{}, and the log of the former file is now '{}'", reason, aside);
}

} // namespace janus::detail
