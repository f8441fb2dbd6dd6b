// Measures SQLite without Janus, as a baseline, and prints microseconds:
//   bare_sqlite FILE ROWS         updates one of 1,000 small rows, ROWS per durable transaction
//   bare_sqlite STORE ROWS own    does so with a store's rows, write condition and access order
//   bare_sqlite STORE ROWS grow   adds ROWS copies of a stored grain, and prints nothing
//   bare_sqlite STORE ROWS read   reads one small row, ROWS per transaction
//   bare_sqlite STORE             reads the large states of a store

#include <chrono>
#include <iostream>
#include <stdexcept>
#include <string>
#include <vector>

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

sqlite3_stmt* prepare(sqlite3* database, char const* sql)
{
    sqlite3_stmt* statement = nullptr;
    sqlite3_prepare_v2(database, sql, -1, &statement, nullptr);
    return statement;
}

template <class Bind> double repeat(sqlite3* database, int batch, char const* sql, Bind bind)
{
    sqlite3_stmt* const statement = prepare(database, sql);
    int count = 0;
    auto const begun = Clock::now();
    while (microseconds_since(begun) < 1e6) {
        run(database, "BEGIN IMMEDIATE");
        for (int i = 0; i < batch; ++i) {
            bind(statement, count++);
            if (sqlite3_step(statement) != SQLITE_ROW && sqlite3_changes(database) != 1) {
                throw std::runtime_error("a row was not found");
            }
            sqlite3_reset(statement);
        }
        run(database, "COMMIT");
    }
    return microseconds_since(begun) / count;
}

double write(sqlite3* database, int batch)
{
    run(database,
        "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
        "CREATE TABLE rows (type, key, etag, bytes, PRIMARY KEY (type, key)) WITHOUT ROWID;"
        "WITH n(i) AS (SELECT 0 UNION SELECT i + 1 FROM n LIMIT 1000)"
        " INSERT INTO rows SELECT 'grains.Tally', i, 0, zeroblob(32) FROM n");
    return repeat(database, batch,
                  "UPDATE rows SET etag = etag + 1, bytes = zeroblob(32)"
                  " WHERE type = 'grains.Tally' AND key = ?1 % 1000 AND etag = ?1 / 1000",
                  [](sqlite3_stmt* update, int count) { sqlite3_bind_int(update, 1, count); });
}

// Accesses the rows in the order that 200 callers would, each with its own grains.
double visit(sqlite3* database, int batch, char const* sql)
{
    std::vector<std::string> keys;
    sqlite3_stmt* const all =
        prepare(database, "SELECT key FROM grains WHERE type LIKE '%.Tally' LIMIT 20000");
    while (sqlite3_step(all) == SQLITE_ROW) {
        keys.emplace_back(static_cast<char const*>(sqlite3_column_blob(all, 0)),
                          sqlite3_column_bytes(all, 0));
    }
    std::size_t const each = keys.size() / 200;
    return repeat(database, batch, sql, [&](sqlite3_stmt* statement, int count) {
        std::string const& key = keys[count % 200 * each + count / 200 % each];
        sqlite3_bind_blob64(statement, 1, key.data(), key.size(), SQLITE_STATIC);
    });
}

// The copies have the checksum of another key, so they only take up room and cannot be activated.
void grow(sqlite3* database, std::string const& count)
{
    run(database,
        ("PRAGMA journal_mode=OFF; WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT " +
         count +
         ") INSERT INTO grains"
         " (type, key, etag, epoch, owner, write_id, revision, stored_at, bytes, checksum)"
         " SELECT type, CAST(1000000000 + i AS BLOB), etag, epoch, owner, write_id,"
         " revision, stored_at, bytes, checksum"
         " FROM (SELECT * FROM grains WHERE type = 'grains.Tally' LIMIT 1), n;"
         "PRAGMA journal_mode=WAL")
            .c_str());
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
    std::string const mode = argc > 3 ? argv[3] : "";
    if (mode == "grow") {
        grow(database, argv[2]);
    } else if (mode == "own") {
        std::cout << visit(database, std::stoi(argv[2]),
                           "UPDATE grains SET etag = etag + 1, write_id = write_id + 1, stored_at "
                           "= stored_at + 1"
                           " WHERE type = 'grains.Tally' AND key = ? AND owner > 0 AND epoch > 0 "
                           "AND etag > 0")
                  << '\n';
    } else if (mode == "read") {
        std::cout << visit(database, std::stoi(argv[2]),
                           "SELECT * FROM grains WHERE type = 'grains.Tally' AND key = ?")
                  << '\n';
    } else {
        std::cout << (argc > 2 ? write(database, std::stoi(argv[2])) : read(database)) << '\n';
    }
}
