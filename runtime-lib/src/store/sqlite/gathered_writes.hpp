#pragma once
// GatheredWrites: SQLite makes two system calls for each page that a commit adds to its log. While
// this lives, adjacent writes wait for the sync and leave in one. Only around a COMMIT that syncs:
// SQLite shows the pages to others after that, and if it does not come, the commit has failed.

#include <string>

#include <sqlite3.h>

namespace janus::detail {

class GatheredWrites : sqlite3_io_methods {
public:
    // `buffer` is lent, for its memory.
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
    sqlite3_int64 end_ = 0; // of the buffer, in the file
};

} // namespace janus::detail
