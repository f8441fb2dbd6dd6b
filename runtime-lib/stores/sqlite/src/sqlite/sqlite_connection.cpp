// Connections and statements of SQLite, the explanations of their errors, and GatheredWrites, which
// replaces the methods of the log's file for the duration of a commit.
#include "sqlite/sqlite_connection.hpp"

#include <cerrno>
#include <cstring>
#include <memory>
#include <utility>

#include <unistd.h>

#include <fmt/format.h>

#include "memory/pages.hpp"
#include "seams/file_system.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

namespace {

// `handle` is null if opening the connection ran out of memory, or was not attempted.
SqliteError error_of(sqlite3* handle, int extended_code)
{
    int const code = extended_code & 0xFF; // the low byte is the primary code
    if (handle == nullptr) {
        return SqliteError(code, sqlite3_errstr(code));
    }
    // SQLite does not record the `errno` of a failed COMMIT.
    int const last = sqlite3_system_errno(handle) != 0 ? sqlite3_system_errno(handle) : errno;
    bool const of_system = code == SQLITE_IOERR || code == SQLITE_CANTOPEN;
    return SqliteError(code, sqlite3_errmsg(handle), of_system ? last : 0);
}

[[noreturn]] void fail(sqlite3* handle, int code)
{
    throw error_of(handle, code);
}

} // namespace

SqliteConnection::SqliteConnection(std::string const& path, char const* vfs)
{
    int const flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX;
    int const code =
        has_nul(path) ? SQLITE_CANTOPEN : sqlite3_open_v2(path.c_str(), &handle_, flags, vfs);
    if (code != SQLITE_OK) {
        SqliteError const error = error_of(handle_, code);
        sqlite3_close(handle_);
        throw error;
    }
}

SqliteConnection::~SqliteConnection()
{
    sqlite3_close(handle_);
}

void SqliteConnection::run(char const* sql)
{
    int const code = sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr);
    if (code != SQLITE_OK) {
        fail(handle_, code);
    }
}

bool SqliteConnection::try_run(char const* sql) noexcept
{
    return sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr) == SQLITE_OK;
}

std::int64_t SqliteConnection::number(char const* sql)
{
    SqliteStatement statement(*this, sql);
    return statement.step() ? statement.number(0) : 0;
}

int SqliteConnection::changes() const
{
    return sqlite3_changes(handle_);
}

bool SqliteConnection::in_transaction() const
{
    return sqlite3_get_autocommit(handle_) == 0;
}

std::int64_t SqliteConnection::last_row_id() const
{
    return sqlite3_last_insert_rowid(handle_);
}

// SQLite's own busy handler soon backs off to ten attempts a second, and then hardly ever hits the
// gap between two transactions of a busy process.
void SqliteConnection::wait_when_busy()
{
    auto const nap = [](void*, int attempts) {
        EventCount().sleep_for(0, attempts < 500 ? 100 : 1'000); // microseconds
        return attempts < 5'000 ? 1 : 0;
    };
    sqlite3_busy_handler(handle_, nap, nullptr);
}

// With SQLITE_OPEN_READONLY, the files of the write-ahead log would stay behind. This connection
// removes them if it has made them.
void SqliteConnection::forbid_changes()
{
    std::string const log = std::string(sqlite3_db_filename(handle_, "main")) + "-wal";
    int const has_log = ::access(log.c_str(), F_OK) == 0 ? 1 : 0;
    sqlite3_db_config(handle_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, has_log, nullptr);
    run("PRAGMA query_only=ON");
}

void SqliteConnection::only_read()
{
    forbid_changes();
    run("PRAGMA writable_schema=ON");
}

void SqliteConnection::allow_changes()
{
    sqlite3_db_config(handle_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, nullptr);
    run("PRAGMA query_only=OFF");
}

void SqliteConnection::read_blob(char const* table, char const* column, std::int64_t row_id,
                                 std::string& to)
{
    sqlite3_blob* blob = nullptr;
    int code = sqlite3_blob_open(handle_, "main", table, column, row_id, 0, &blob);
    std::unique_ptr<sqlite3_blob, int (*)(sqlite3_blob*)> const opened(blob, &sqlite3_blob_close);
    if (code == SQLITE_OK) {
        int const size = sqlite3_blob_bytes(blob);
        reserve_prefaulted(to, to.size() + static_cast<std::size_t>(size));
        to.resize(to.size() + static_cast<std::size_t>(size));
        code = sqlite3_blob_read(blob, to.data() + to.size() - size, size, 0);
    }
    if (code != SQLITE_OK) {
        fail(handle_, code);
    }
}

SqliteStatement::SqliteStatement(SqliteConnection& connection, char const* sql)
    : connection_(connection)
{
    check(sqlite3_prepare_v3(connection.handle(), sql, -1, SQLITE_PREPARE_PERSISTENT, &statement_,
                             nullptr));
    bindings_.resize(static_cast<std::size_t>(sqlite3_bind_parameter_count(statement_)) + 1);
}

SqliteStatement::~SqliteStatement()
{
    sqlite3_finalize(statement_);
}

SqliteStatement& SqliteStatement::bind(int index, std::string_view text)
{
    binding(index) = {Binding::Kind::string};
    check(sqlite3_bind_text64(statement_, index, text.data(), text.size(), SQLITE_STATIC,
                              SQLITE_UTF8));
    return *this;
}

// An empty view may hold a null pointer, which SQLite would bind as NULL.
SqliteStatement& SqliteStatement::bind_blob(int index, std::string_view bytes)
{
    char const* const data = bytes.empty() ? "" : bytes.data();
    binding(index) = {Binding::Kind::string};
    check(sqlite3_bind_blob64(statement_, index, data, bytes.size(), SQLITE_STATIC));
    return *this;
}

SqliteStatement& SqliteStatement::bind_null(int index)
{
    if (binding(index) != Binding()) {
        check(sqlite3_bind_null(statement_, index));
        binding(index) = {};
    }
    return *this;
}

SqliteStatement& SqliteStatement::bind(int index, std::int64_t number)
{
    if (Binding const wanted{Binding::Kind::number, number}; binding(index) != wanted) {
        check(sqlite3_bind_int64(statement_, index, number));
        binding(index) = wanted;
    }
    return *this;
}

bool SqliteStatement::step()
{
    int const code = sqlite3_step(statement_);
    if (code != SQLITE_ROW && code != SQLITE_DONE) {
        fail(connection_.handle(), code);
    }
    return code == SQLITE_ROW;
}

void SqliteStatement::run()
{
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> const running(statement_, &sqlite3_reset);
    step();
}

std::int64_t SqliteStatement::number(int column) const
{
    return sqlite3_column_int64(statement_, column);
}

std::string_view SqliteStatement::view(int column) const
{
    auto const* const data = static_cast<char const*>(sqlite3_column_blob(statement_, column));
    int const size = sqlite3_column_bytes(statement_, column);
    return size > 0 ? std::string_view(data, static_cast<std::size_t>(size)) : "";
}

bool SqliteStatement::is_null(int column) const
{
    return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

void SqliteStatement::reset() noexcept
{
    sqlite3_reset(statement_);
}

void SqliteStatement::check(int code) const
{
    if (code != SQLITE_OK) {
        fail(connection_.handle(), code);
    }
}

// -- explanations

namespace {

Explanation explain_system_error(SqliteError const& error)
{
    switch (error.system_error()) {
    case 0:
        break;
    case EFBIG:
        return {"its file has reached the limit on file sizes",
                "Raise the limit (`ulimit -f`, `LimitFSIZE=` of systemd)."};
    default:
        return {fmt::format("{}: {}", error.what(), std::strerror(error.system_error())),
                "Check the disk, or choose another file with --store PATH."};
    }
    return {error.what(), "Choose another file with --store PATH, or --store memory."};
}

} // namespace

Explanation explain(SqliteError const& error)
{
    switch (error.code()) {
    case SQLITE_NOTADB:
        return {"the file is not an SQLite database",
                "It was not changed. Choose another file with --store PATH, or --store memory."};
    case SQLITE_CORRUPT:
        return {"the file is damaged", damage_hint};
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return {"it is locked by another program",
                "Stop that program, or resume it if it is suspended, or choose another file with "
                "--store PATH."};
    case SQLITE_READONLY:
    case SQLITE_PERM:
    case SQLITE_AUTH:
    case SQLITE_CANTOPEN:
        return {"it cannot be opened for writing",
                "Check the permissions of the file and of its folder, or choose another file with "
                "--store PATH."};
    case SQLITE_TOOBIG:
        return {fmt::format("it cannot hold the state: {}", error.what()), "Split the grain."};
    case SQLITE_FULL:
        return {"the disk is full", "Free some space, or choose another disk with --store."};
    default:
        return explain_system_error(error);
    }
}

std::string log_line_for(std::string const& path, SqliteError const& error)
{
    Explanation const explained = explain(error);
    return fmt::format("store '{}': {}. {}", path, explained.why, explained.hint);
}

// -- gathered writes

namespace {

constexpr std::size_t max_write_bytes = 0x1FFFF; // the limit of SQLite's file layer
constexpr sqlite3_int64 header_size = 32; // bytes before the first page in the write-ahead log

} // namespace

GatheredWrites& GatheredWrites::of(sqlite3_file* log)
{
    return static_cast<GatheredWrites&>(const_cast<sqlite3_io_methods&>(*log->pMethods));
}

// Restores the real method table during the call, because the file may identify itself by it.
int GatheredWrites::call(auto method, auto... arguments)
{
    sqlite3_io_methods const* const before = std::exchange(log_->pMethods, real_);
    int const code = method(log_, arguments...);
    log_->pMethods = before;
    return code;
}

// Any other operation on the file ends the buffering, unless no page has been written yet. The
// exception is needed because a log that restarts syncs its header first.
template <auto method, class... Arguments>
int GatheredWrites::flush_and_call(sqlite3_file* log, Arguments... arguments)
{
    GatheredWrites& self = of(log);
    int const code = self.flush();
    if (self.end_ > header_size) {
        self.end();
    }
    return code != SQLITE_OK ? code : self.call(self.real_->*method, arguments...);
}

GatheredWrites::GatheredWrites(sqlite3* database, std::string& buffer) : buffer_(buffer)
{
    buffer_.clear();
    buffer_.reserve(max_write_bytes);
    sqlite3_file_control(database, "main", SQLITE_FCNTL_JOURNAL_POINTER, &log_);
    if (log_ == nullptr || log_->pMethods == nullptr) { // no log is open
        return;
    }
    sqlite3_io_methods& own = *this;
    own = *(real_ = std::exchange(log_->pMethods, &own));
    xWrite = [](sqlite3_file* log, auto... what) { return of(log).write(what...); };
    xSync = &flush_and_call<&sqlite3_io_methods::xSync>;
    xRead = &flush_and_call<&sqlite3_io_methods::xRead>;
    xFileSize = &flush_and_call<&sqlite3_io_methods::xFileSize>;
    xTruncate = &flush_and_call<&sqlite3_io_methods::xTruncate>;
}

int GatheredWrites::write(void const* bytes, int size, sqlite3_int64 offset)
{
    auto const count = static_cast<std::size_t>(size);
    if (offset != end_ || buffer_.size() + count > max_write_bytes) {
        if (int const code = flush(); code != SQLITE_OK) {
            return code;
        }
    }
    buffer_.append(static_cast<char const*>(bytes), count);
    end_ = offset + size;
    return SQLITE_OK;
}

int GatheredWrites::flush()
{
    auto const size = static_cast<int>(buffer_.size());
    int const code = size == 0 ? SQLITE_OK : call(real_->xWrite, buffer_.data(), size, end_ - size);
    buffer_.clear();
    return code;
}

void GatheredWrites::end()
{
    if (real_ != nullptr && log_->pMethods == this) {
        log_->pMethods = real_;
    }
}

} // namespace janus::detail
