#include "sqlite/gathered_writes.hpp"

#include <utility>

namespace janus::detail {

namespace {

constexpr std::size_t max_write_bytes = 0x1FFFF; // the limit of SQLite's file layer
constexpr sqlite3_int64 header_size = 32;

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
