// What SQLite takes without us, in microseconds:
//   bare_sqlite FILE ROWS    to update one of 1,000 small rows, in durable transactions of so many
//   bare_sqlite STORE        to read the large states of a store

#include <chrono>
#include <iostream>
#include <stdexcept>
#include <string>

#include <sqlite3.h>

namespace {

using Clock = std::chrono::steady_clock;

double microseconds_since(Clock::time_point begun)
{
    return std::chrono::duration<double, std::micro>(Clock::now() - begun).count();
}

void run(sqlite3* database, char const* statements)
{
    if (sqlite3_exec(database, statements, nullptr, nullptr, nullptr) != SQLITE_OK) {
        throw std::runtime_error(sqlite3_errmsg(database));
    }
}

double write(sqlite3* database, int batch)
{
    run(database,
        "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
        "CREATE TABLE rows (type, key, etag, bytes, PRIMARY KEY (type, key)) WITHOUT ROWID;"
        "WITH n(i) AS (SELECT 0 UNION SELECT i + 1 FROM n LIMIT 1000)"
        " INSERT INTO rows SELECT 'grains.Tally', i, 0, zeroblob(32) FROM n");
    sqlite3_stmt* update = nullptr;
    sqlite3_prepare_v2(database,
                       "UPDATE rows SET etag = etag + 1, bytes = zeroblob(32)"
                       " WHERE type = 'grains.Tally' AND key = ?1 % 1000 AND etag = ?1 / 1000",
                       -1, &update, nullptr);
    int written = 0;
    auto const begun = Clock::now();
    while (microseconds_since(begun) < 1e6) {
        run(database, "BEGIN IMMEDIATE");
        for (int i = 0; i < batch; ++i) {
            sqlite3_bind_int(update, 1, written++);
            if (sqlite3_step(update) != SQLITE_DONE || sqlite3_changes(database) != 1) {
                throw std::runtime_error("a row was not written");
            }
            sqlite3_reset(update);
        }
        run(database, "COMMIT");
    }
    return microseconds_since(begun) / written;
}

double read(sqlite3* database)
{
    auto const begun = Clock::now();
    run(database, "SELECT bytes FROM pieces");
    return microseconds_since(begun);
}

} // namespace

int main(int argc, char** argv)
{
    sqlite3* database = nullptr;
    sqlite3_open(argv[1], &database);
    std::cout << (argc > 2 ? write(database, std::stoi(argv[2])) : read(database)) << '\n';
}
