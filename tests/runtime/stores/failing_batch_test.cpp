#include <catch2.hpp>

#include <fstream>
#include <set>
#include <vector>

#include <sqlite3.h>

#include "file_size_limit.hpp"
#include "seams/interrupts.hpp"
#include "store_calls.hpp"
#include "temporary_folder.hpp"

using janus::StoreKey;
using janus::StoreStatus;
using store_calls::commit;
using store_calls::load;
using store_calls::wait_for;
using store_calls::write_of;

namespace {

constexpr int rows = 300;

StoreKey row(int number)
{
    return {"t", std::to_string(number)};
}

void fill(std::string const& path)
{
    auto const store = janus::open_sqlite_store(path);
    for (int i = 0; i < rows; ++i) {
        load(*store, row(i));
        commit(*store, write_of(row(i), 0, 1, std::string(500, 'x')));
    }
}

void damage_page_with_rows(std::string const& path)
{
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    std::string const bytes(std::istreambuf_iterator<char>(file), {});
    std::size_t const state = bytes.find(std::string(500, 'x'), bytes.size() / 2);
    REQUIRE(state != std::string::npos);
    file.seekp(static_cast<std::streamoff>(state / 4096 * 4096));
    file << std::string(4096, '\0');
}

} // namespace

TEST_CASE("a damaged page fails the requests for its rows only", "[store][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    fill(path);
    damage_page_with_rows(path);
    auto const store = janus::open_sqlite_store(path);
    std::set<int> damaged;
    for (int i = 0; i < rows; ++i) {
        janus::LoadResult const result = load(*store, row(i));
        if (result.status != StoreStatus::done) {
            damaged.insert(i);
            CHECK(result.failure.text.find("damaged") != std::string::npos);
            CHECK(result.failure.is_row_specific);
        }
    }
    REQUIRE(!damaged.empty());
    REQUIRE(damaged.size() < 100);

    // Commit all rows at once, so that each batch includes some damaged rows.
    std::vector<std::future<janus::CommitResult>> results;
    for (int i = 0; i < rows; ++i) {
        auto promise = std::make_shared<std::promise<janus::CommitResult>>();
        results.push_back(promise->get_future());
        store->commit(write_of(row(i), 1, 2, "new"),
                      [promise](janus::CommitResult result) { promise->set_value(result); });
    }
    for (int i = 0; i < rows; ++i) {
        INFO(i);
        bool const is_written =
            wait_for(std::move(results[static_cast<std::size_t>(i)])).status == StoreStatus::done;
        CHECK(is_written != damaged.contains(i));
    }
}

TEST_CASE("a write that runs out of space does not fail the rest of its batch", "[store][sqlite]")
{
    janus::detail::survive_file_size_limit();
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto const store = janus::open_sqlite_store(path);
    for (int i = 0; i < 20; ++i) {
        REQUIRE(load(*store, row(i)).status == StoreStatus::done);
    }
    // Another connection holds the write lock, so that the commits queue up and form one batch.
    sqlite3* other = nullptr;
    REQUIRE(sqlite3_open(path.c_str(), &other) == SQLITE_OK);
    REQUIRE(sqlite3_exec(other, "BEGIN IMMEDIATE", nullptr, nullptr, nullptr) == SQLITE_OK);
    store->load(row(0), [](janus::LoadResult) {});
    std::vector<std::future<janus::CommitResult>> results;
    for (int i = 0; i < 20; ++i) {
        auto promise = std::make_shared<std::promise<janus::CommitResult>>();
        results.push_back(promise->get_future());
        store->commit(write_of(row(i), 0, 1, std::string(i == 7 ? 4'000'000 : 10, 'x')),
                      [promise](janus::CommitResult result) { promise->set_value(result); });
    }
    FileSizeLimit const limit(2'000'000);
    REQUIRE(sqlite3_exec(other, "COMMIT", nullptr, nullptr, nullptr) == SQLITE_OK);
    for (int i = 0; i < 20; ++i) {
        INFO(i);
        janus::CommitResult const result =
            wait_for(std::move(results[static_cast<std::size_t>(i)]));
        CHECK((result.status == StoreStatus::done) == (i != 7));
        CHECK(result.failure.text.empty() == (i != 7));
        CHECK_FALSE(result.failure.is_row_specific); // the write may succeed once there is space
    }
    sqlite3_close(other);
}
