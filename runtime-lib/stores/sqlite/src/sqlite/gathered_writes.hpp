#pragma once
// SQLite makes two system calls for each page that a commit adds to its write-ahead log. While a
// GatheredWrites object exists, adjacent writes are buffered until the sync and written in one
// call. Use it only around a COMMIT that syncs. That is safe because SQLite shows the pages to
// other connections only after the sync, and a commit that does not reach the sync has failed.

#include <string>

#include <sqlite3.h>

namespace janus::detail {

class GatheredWrites : sqlite3_io_methods {
public:
    // The caller provides `buffer`, so that its memory is reused between commits.
    GatheredWrites(sqlite3* database, std::string& buffer);
    ~GatheredWrites() { end(); }
    GatheredWrites(GatheredWrites const&) = delete;
    GatheredWrites& operator=(GatheredWrites const&) = delete;

private:
    static GatheredWrites& of(sqlite3_file* log);
    template <auto method, class... Arguments>
    static int flush_and_call(sqlite3_file* log, Arguments... arguments);

    int call(auto method, auto... arguments);
    int write(void const* bytes, int size, sqlite3_int64 offset);
    int flush();
    void end();

    sqlite3_file* log_ = nullptr;
    sqlite3_io_methods const* real_ = nullptr;
    std::string& buffer_;
    sqlite3_int64 end_ = 0; // the file offset at which the buffered bytes end
};

} // namespace janus::detail
