#include "store/name_archive.hpp"

#include <cstdlib>

#include <sqlite3.h>
#include <unistd.h>

#include "sqlite/sqlite_connection.hpp"

namespace janus::detail {

namespace {

// The file is unlinked once it is open, so that it disappears with the process. The default folder
// is /var/tmp, because /tmp may be held in memory.
class TemporaryDatabase : public SqliteConnection {
public:
    explicit TemporaryDatabase(std::string const& path = new_file()) : SqliteConnection(path)
    {
        ::unlink(path.c_str());
        run("PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF; PRAGMA locking_mode=EXCLUSIVE;"
            "CREATE TABLE names (generation INTEGER PRIMARY KEY, number, type, key,"
            " UNIQUE (key, type))");
    }

private:
    static std::string new_file()
    {
        char const* const folder = std::getenv("TMPDIR");
        std::string path = std::string(folder != nullptr ? folder : "/var/tmp") + "/janus-XXXXXX";
        int const file = ::mkstemp(path.data());
        if (file < 0) {
            throw SqliteError(SQLITE_CANTOPEN, path);
        }
        ::close(file);
        return path;
    }
};

std::optional<NameArchive::Entry> entry_of(SqliteStatement& statement)
{
    std::optional<NameArchive::Entry> found;
    if (statement.step()) {
        found = {static_cast<std::uint32_t>(statement.number(0)),
                 static_cast<std::uint32_t>(statement.number(1)), statement.bytes(2),
                 statement.bytes(3)};
    }
    statement.reset();
    return found;
}

} // namespace

struct NameArchive::File {
    TemporaryDatabase database;
    SqliteStatement insert{database, "INSERT OR IGNORE INTO names VALUES (?, ?, ?, ?)"};
    SqliteStatement by_generation{database, "SELECT * FROM names WHERE generation = ?"};
    SqliteStatement by_key{database, "SELECT * FROM names WHERE type = ? AND key = ?"};
};

NameArchive::NameArchive() = default;
NameArchive::~NameArchive() = default;

bool NameArchive::add(std::span<Entry const> entries)
{
    LockGuard const guard(lock_);
    try {
        if (file_ == nullptr) {
            file_ = std::make_unique<File>();
        }
        file_->database.run("BEGIN");
        for (Entry const& entry : entries) {
            file_->insert.bind(1, std::int64_t{entry.generation})
                .bind(2, std::int64_t{entry.number});
            file_->insert.bind(3, entry.type).bind_blob(4, entry.key).step();
            file_->insert.reset();
        }
        file_->database.run("COMMIT");
        return true;
    } catch (SqliteError const&) {
        if (file_ != nullptr) {
            file_->insert.reset();
            file_->database.try_run("ROLLBACK");
        }
        return false;
    }
}

std::optional<NameArchive::Entry> NameArchive::find(std::uint32_t generation)
{
    LockGuard const guard(lock_);
    return file_ ? entry_of(file_->by_generation.bind(1, std::int64_t{generation})) : std::nullopt;
}

std::optional<NameArchive::Entry> NameArchive::find(std::string_view type, std::string_view key)
{
    LockGuard const guard(lock_);
    return file_ ? entry_of(file_->by_key.bind(1, type).bind_blob(2, key)) : std::nullopt;
}

} // namespace janus::detail
