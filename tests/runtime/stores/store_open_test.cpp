#include <catch2.hpp>

#include <fstream>
#include <future>
#include <iterator>

#include <fcntl.h>
#include <sqlite3.h>
#include <sys/wait.h>
#include <unistd.h>

#include <janus/detail/seams/file_system.hpp>
#include <janus/store.hpp>

#include "sqlite/sqlite_connection.hpp"
#include "store/store_engine.hpp"
#include "store_calls.hpp"
#include "temporary_folder.hpp"

namespace {

std::string refusal(std::string const& path)
{
    try {
        janus::open_sqlite_store(path);
    } catch (janus::StoreError const& error) {
        return error.what();
    }
    return {};
}

bool says(std::string const& text, std::string const& part)
{
    INFO(text);
    return text.find(part) != std::string::npos;
}

void write_file(std::string const& path, std::string const& content)
{
    std::ofstream(path, std::ios::binary) << content;
}

std::string read_file(std::string const& path)
{
    std::ifstream in(path, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {});
}

void run_sql(std::string const& path, char const* sql)
{
    sqlite3* handle = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &handle) == SQLITE_OK);
    CHECK(sqlite3_exec(handle, sql, nullptr, nullptr, nullptr) == SQLITE_OK);
    sqlite3_close(handle);
}

std::int64_t select_number(std::string const& path, char const* sql)
{
    return janus::detail::SqliteConnection(path).number(sql);
}

} // namespace

TEST_CASE("a file that is not a database is refused and left unchanged", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("notes.txt");
    std::string const content(5000, 'x');
    write_file(path, content);
    std::string const text = refusal(path);
    CHECK(says(text, path));
    CHECK(says(text, "not an SQLite database"));
    CHECK(says(text, "--store"));
    CHECK(read_file(path) == content);
}

TEST_CASE("the database of another program is refused and stays as it is", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("other.db");
    run_sql(path, "CREATE TABLE songs (title TEXT)");
    std::string const content = read_file(path);
    CHECK(says(refusal(path), "another program"));
    CHECK(read_file(path) == content);
}

TEST_CASE("a store of a newer version is refused and stays as it is", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    janus::open_sqlite_store(path);
    std::string const next_format = std::to_string(janus::detail::store_format_with_entries + 1);
    run_sql(path, ("PRAGMA user_version=" + next_format).c_str());
    run_sql(path, "PRAGMA wal_checkpoint(TRUNCATE)");
    std::string const content = read_file(path);
    CHECK(says(refusal(path), "newer Janus (store format " + next_format));
    CHECK(read_file(path) == content);
}

TEST_CASE("a new store and its folder are private, and an old store keeps its mode",
          "[store][sqlite]")
{
    namespace fs = std::filesystem;
    auto const is_private = [](std::string const& path) {
        return (fs::status(path).permissions() & ~fs::perms::owner_all) == fs::perms::none;
    };
    TemporaryFolder const folder;
    REQUIRE(!janus::detail::create_synced_folders(folder.file("new")));
    CHECK(is_private(folder.file("new")));
    fs::create_symlink("linked.db", folder.file("link.db"));
    janus::open_sqlite_store(folder.file("link.db"));
    CHECK(is_private(folder.file("linked.db")));

    std::string const path = folder.file("store.db");
    auto store = janus::open_sqlite_store(path);
    for (char const* const suffix : {"", "-wal", "-shm"}) {
        CHECK(is_private(path + suffix));
    }
    store.reset();
    fs::permissions(path, fs::perms::group_read, fs::perm_options::add);
    janus::open_sqlite_store(path);
    CHECK(!is_private(path));
}

TEST_CASE("a locked store is refused after a while", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    janus::open_sqlite_store(path);
    sqlite3* handle = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &handle) == SQLITE_OK);
    REQUIRE(sqlite3_exec(handle, "PRAGMA locking_mode=EXCLUSIVE; BEGIN EXCLUSIVE", nullptr, nullptr,
                         nullptr) == SQLITE_OK);
    CHECK(says(refusal(path), "locked"));
    sqlite3_close(handle);
    CHECK(refusal(path).empty());
}

TEST_CASE("a process that opens a new store waits for another that is creating it",
          "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    sqlite3* other = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &other) == SQLITE_OK);
    REQUIRE(sqlite3_exec(other, "BEGIN IMMEDIATE", nullptr, nullptr, nullptr) == SQLITE_OK);
    sqlite3_busy_timeout(other, 60'000); // each attempt to open the store holds a read lock briefly
    auto start = std::async(std::launch::async, [&] { return refusal(path); });
    CHECK(start.wait_for(std::chrono::milliseconds(100)) == std::future_status::timeout);
    REQUIRE(sqlite3_exec(other, "COMMIT", nullptr, nullptr, nullptr) == SQLITE_OK);
    CHECK(start.get().empty());
    sqlite3_close(other);
}

TEST_CASE("a program cannot open the files of its store, whose locks stay", "[store][sqlite]")
{
    // Each connection has a shared lock on these bytes of the file and of the log's index.
    constexpr std::int64_t shared_byte = 0x4000'0002, index_in_use_byte = 128;
    auto const is_locked = [](std::string const& file, std::int64_t offset) {
        // Only another process can see POSIX locks.
        pid_t const child = ::fork();
        if (child == 0) {
            struct flock range{};
            range.l_type = F_WRLCK;
            range.l_start = offset;
            range.l_len = 1;
            bool const is_known = ::fcntl(::open(file.c_str(), O_RDWR), F_GETLK, &range) == 0;
            ::_exit(is_known ? range.l_type != F_UNLCK : 2);
        }
        int status = 0;
        REQUIRE((::waitpid(child, &status, 0) == child && WEXITSTATUS(status) != 2));
        return WEXITSTATUS(status) == 1;
    };
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto first = janus::open_sqlite_store(path);
    auto second = janus::open_sqlite_store(path);
    first.reset(); // It has taken the locks, which the second one still needs.
    janus::detail::FileSystem& files = janus::detail::machine_files();
    std::filesystem::create_symlink(path, path + ".link");
    for (char const* const ending : {"", "-wal", "-shm", ".processes", ".link"}) {
        INFO(ending);
        CHECK(files.read(path + ending).is_error());
        CHECK(files.read_part(path + ending, 0, 1).is_error());
        CHECK(files.write(path + ending, "", true).is_error());
    }
    CHECK(is_locked(path, shared_byte));
    CHECK(is_locked(path + "-shm", index_in_use_byte));
    second.reset();
    CHECK_FALSE(is_locked(path, shared_byte));
    CHECK(files.read(path).is_ok());
}

TEST_CASE("a store leaves SQLite as it is for the rest of the process", "[store][sqlite]")
{
    TemporaryFolder const folder;
    auto const store = janus::open_sqlite_store(folder.file("store.db"));
    sqlite3_vfs* const vfs = sqlite3_vfs_find(nullptr);
    REQUIRE(std::string_view(vfs->zName) == "unix");
    auto const is_called = [&](char const* name, auto* function) {
        return vfs->xGetSystemCall(vfs, name) == reinterpret_cast<sqlite3_syscall_ptr>(function);
    };
    CHECK(is_called("close", &::close));
    CHECK(is_called("fcntl", &::fcntl));
}

TEST_CASE("a grain whose row was deleted starts anew", "[store][sqlite]")
{
    using namespace store_calls;
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    janus::StoreKey const key{"t", "deleted"};
    auto store = janus::open_sqlite_store(path);
    char letter = 'a';
    auto const expect_new_grain = [&] {
        janus::LoadResult const found = load(*store, key);
        REQUIRE(found.status == janus::StoreStatus::done);
        CHECK((!found.row.has_state && found.row.checksum == 0));
        std::string const state(janus::large_value, letter++); // its piece outlives the row
        CHECK(commit(*store, write_of(key, 0, found.row.epoch, state)).status ==
              janus::StoreStatus::done);
        CHECK((load(*store, key).row.bytes == state));
    };
    expect_new_grain();
    run_sql(path, "DELETE FROM grains");
    expect_new_grain();

    store.reset();
    run_sql(path, "DELETE FROM grains");
    store = janus::open_sqlite_store(path);
    expect_new_grain();

    store.reset();
    std::string empty_all;
    {
        janus::detail::SqliteConnection connection(path);
        janus::detail::SqliteStatement tables(
            connection, "SELECT name FROM sqlite_master WHERE type = 'table'");
        while (tables.step()) {
            empty_all += "DELETE FROM " + tables.bytes(0) + ";";
        }
    }
    run_sql(path, empty_all.c_str());
    store = janus::open_sqlite_store(path);
    expect_new_grain();
}

TEST_CASE("a write changes only the page of its row", "[store][sqlite]")
{
    using namespace store_calls;
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto const store = janus::open_sqlite_store(path);
    janus::StoreKey const key{"t", "k"};
    commit(*store, write_of(key, 0, load(*store, key).row.epoch, "a"));
    run_sql(path, "PRAGMA wal_checkpoint(TRUNCATE)");
    REQUIRE(commit(*store, write_of(key, 1, 1, "b")).status == janus::StoreStatus::done);
    constexpr std::uintmax_t log_header_bytes = 32, frame_bytes = 24 + 4'096;
    CHECK(std::filesystem::file_size(path + "-wal") == log_header_bytes + frame_bytes);
}

TEST_CASE("a new process deletes the counters of ended processes only", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto const open_program = [&] { return janus::open_sqlite_store(path); };
    auto const running = open_program();
    running->renew_owner(); // as a node does that joins its cluster again
    open_program();
    auto const last = open_program();
    CHECK(select_number(path, "SELECT count(*) FROM processes") == 2);
    CHECK(select_number(path, "SELECT min(number) FROM processes") == 1);
}

TEST_CASE("folders and missing folders are refused", "[store][sqlite]")
{
    TemporaryFolder const folder;
    CHECK(says(refusal(folder.file("")), "it is a folder"));
    CHECK(says(refusal(folder.file("absent/store.db")), "there is no folder"));
    CHECK(says(refusal("/dev/null"), "not a regular file"));
}

TEST_CASE("a file without permission is refused", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    write_file(path, "");
    if (::geteuid() == 0) {
        SUCCEED("root may read everything");
        return;
    }
    std::filesystem::permissions(path, std::filesystem::perms::none);
    CHECK(says(refusal(path), "Permission denied"));
}

TEST_CASE("an empty file becomes a store", "[store][sqlite]")
{
    TemporaryFolder const folder;
    write_file(folder.file("store.db"), "");
    CHECK(refusal(folder.file("store.db")).empty());
}

TEST_CASE("a copy through SQL text keeps its format", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    janus::open_sqlite_store(path);
    run_sql(path, "PRAGMA user_version=0; PRAGMA application_id=0");
    CHECK(refusal(path).empty());
    run_sql(path, "PRAGMA user_version=0; UPDATE janus_format SET version = 99");
    CHECK(says(refusal(path), "newer Janus (store format 99"));
}

TEST_CASE("writes find their rows even if the row ids have changed", "[store][sqlite]")
{
    using namespace store_calls;
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto const store = janus::open_sqlite_store(path);
    for (std::uint64_t etag = 0; etag < 4; ++etag) {
        if (etag == 3) { // swap the two row ids, as VACUUM may
            run_sql(path, "UPDATE grains SET rowid = -rowid; UPDATE grains SET rowid = 3 + rowid");
        }
        for (std::string const key : {"a", "b"}) {
            std::uint64_t const epoch = load(*store, {"t", key}).row.epoch;
            commit(*store, write_of({"t", key}, etag, epoch, key + std::to_string(etag)));
        }
    }
    CHECK(load(*store, {"t", "a"}).row.bytes == "a3");
    CHECK(load(*store, {"t", "b"}).row.bytes == "b3");
}

TEST_CASE("small changes share pieces, and their rows leave the large rows", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("pieces.db");
    auto const store = janus::open_sqlite_store(path);
    janus::StoreKey const key{"t", "grows"};
    std::string value(900, 'x');
    for (janus::StoreKey const& each : {key, janus::StoreKey{"t", "stays"}}) {
        store_calls::load(*store, each);
        store_calls::commit(*store, store_calls::write_of(each, 0, 1, value));
    }
    for (std::uint64_t etag = 1; etag <= 30; ++etag) {
        std::string const change = std::string(99, '\0') + static_cast<char>(0xE0 + etag);
        janus::StoreWrite write = store_calls::write_of(key, etag, 1, change);
        write.appends = true;
        store_calls::commit(*store, write);
        value += change;
    }
    CHECK((store_calls::load(*store, key).row.bytes == value));
    CHECK(select_number(path, "SELECT count(*) FROM pieces WHERE typeof(bytes) = 'blob'") == 4);
    CHECK(select_number(path, "SELECT etag FROM grains ORDER BY rowid DESC") == 31);
}
