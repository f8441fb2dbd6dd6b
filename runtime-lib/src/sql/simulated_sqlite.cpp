#include "sql/simulated_sqlite.hpp"

#include <algorithm>

#include <sqlite3.h>

#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

char const* simulated_sqlite_vfs()
{
    static sqlite3_vfs vfs = [] {
        sqlite3_vfs made = *sqlite3_vfs_find(nullptr);
        made.zName = "janus-simulated";
        made.xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64* julian_ms) {
            constexpr std::int64_t julian_ms_of_1970 = 210'866'760'000'000;
            *julian_ms = julian_ms_of_1970 +
                         nanoseconds(current_cell().runtime->clock().wall_nanoseconds()).millis();
            return SQLITE_OK;
        };
        return made;
    }();
    sqlite3_vfs_register(&vfs, 0);
    return vfs.zName;
}

void isolate_sqlite(sqlite3* connection)
{
    auto const number = [](sqlite3_context* call, int, sqlite3_value**) {
        sqlite3_result_int64(call,
                             static_cast<std::int64_t>(current_cell().runtime->random().next()));
    };
    auto const blob = [](sqlite3_context* call, int, sqlite3_value** arguments) {
        std::string bytes(static_cast<std::size_t>(std::max(sqlite3_value_int(arguments[0]), 1)),
                          0);
        for (char& byte : bytes) {
            byte = static_cast<char>(current_cell().runtime->random().next());
        }
        sqlite3_result_blob64(call, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
    };
    constexpr int flags = SQLITE_UTF8 | SQLITE_INNOCUOUS;
    sqlite3_create_function(connection, "random", 0, flags, nullptr, number, nullptr, nullptr);
    sqlite3_create_function(connection, "randomblob", 1, flags, nullptr, blob, nullptr, nullptr);
    sqlite3_limit(connection, SQLITE_LIMIT_ATTACHED, 0); // also prevents VACUUM INTO
}

} // namespace janus::detail
