// Tests how a node tells a restore from a failover, and from the deletion of an erased row.

#include <catch2.hpp>

#include "store/known_writes.hpp"

namespace known_writes_test {

using janus::detail::BatchingStore;
using Loss = janus::detail::KnownWrites::Loss;

// One row, which the process with the number 1 writes.
struct WatchedRow {
    void commit(bool erases = false)
    {
        BatchingStore::Request request{
            .call = BatchingStore::Call::commit,
            .write = {.key = {"t", "k"}, .expect_etag = row.etag++, .erase = erases},
            .commit_result = {janus::StoreStatus::done}};
        row.has_state = !erases;
        row.revision = 1;
        row.owner = 1;
        writes.note({&request, 1});
    }
    Loss check_after(janus::Duration time)
    {
        now = now + time;
        return writes.check(std::vector(writes.all().size(), row), 1, now);
    }

    janus::detail::KnownWrites writes;
    janus::StoreRow row;
    janus::Duration now;
};

TEST_CASE("a loss is old only if the store lacks minutes of writes", "[cluster]")
{
    for (std::uint64_t const lost_seconds : {1U, 110U, 160U, 600U}) {
        WatchedRow watched;
        for (int second = 0; second < 600; ++second) {
            watched.commit();
            REQUIRE(watched.check_after(janus::seconds(1)) == Loss::none);
        }
        CHECK(watched.writes.all().size() < 10);
        watched.row.etag -= lost_seconds;
        CHECK(watched.check_after(janus::minutes(10)) ==
              (lost_seconds < 120 ? Loss::recent : Loss::old));
    }
}

TEST_CASE("a deleted row is a loss unless it had been erased", "[cluster]")
{
    for (bool const erases : {false, true}) {
        WatchedRow watched;
        watched.commit();
        watched.check_after(janus::seconds(1));
        watched.commit(erases);
        watched.row = {};
        CHECK(watched.check_after(janus::seconds(1)) == (erases ? Loss::none : Loss::recent));
    }
}

TEST_CASE("a row that a tool has erased may be deleted before the next check", "[cluster]")
{
    WatchedRow watched;
    watched.commit();
    watched.check_after(janus::seconds(1));
    BatchingStore::Request read{.call = BatchingStore::Call::read, .write = {.key = {"t", "k"}}};
    read.load_result.row.etag = 2;
    watched.writes.note({&read, 1});
    watched.row = {};
    CHECK(watched.check_after(janus::seconds(1)) == Loss::none);
}

TEST_CASE("a deletion whose reply was lost is not taken for a restore", "[cluster]")
{
    WatchedRow watched;
    watched.commit();
    watched.check_after(janus::seconds(1));
    BatchingStore::Request edit{.call = BatchingStore::Call::edit, .write = {.key = {"t", "k"}}};
    watched.writes.note_in_doubt({&edit, 1});
    watched.row = {};
    CHECK(watched.check_after(janus::seconds(1)) == Loss::none);
}

} // namespace known_writes_test
