// The conformance suite that every store must pass, including the simulator's model of a store.

#include <catch2.hpp>

#include <array>
#include <future>
#include <memory>
#include <random>
#include <vector>

#include <unistd.h>

#include "providers.hpp"
#include "store/batching_store.hpp"
#include "store/member_table.hpp"
#include "store_calls.hpp"

using janus::CommitResult;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreStatus;
using janus::StoreWrite;
using store_calls::commit;
using store_calls::load;
using store_calls::result_of;
using store_calls::wait_for;
using store_calls::write_of;

TEMPLATE_TEST_CASE("a store keeps what was committed", "[store]", ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    StoreKey const key{"m.Account", std::string("\0k\xFF", 3)};
    LoadResult const fresh = load(*store, key);
    CHECK(fresh.status == StoreStatus::done);
    CHECK_FALSE(fresh.row.has_state);
    CHECK(fresh.row.etag == 0);

    CommitResult const first = commit(*store, write_of(key, 0, fresh.row.epoch, "one"));
    REQUIRE(first.status == StoreStatus::done);
    CHECK(first.etag == 1);
    LoadResult const loaded = load(*store, key);
    CHECK(loaded.row.has_state);
    CHECK(loaded.row.bytes == "one");
    CHECK(loaded.row.etag == 1);
    CHECK(loaded.row.write_id == 77);
    CHECK(loaded.row.stored_at.millis() == 5);
    CHECK(loaded.row.revision == 2);
    CHECK_FALSE(load(*store, {"m.Account", "other"}).row.has_state);
    CHECK_FALSE(load(*store, {"m.Other", key.key}).row.has_state);
}

TEMPLATE_TEST_CASE("a store returns only the size of a state that exceeds the request's limit",
                   "[store]", ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    StoreKey const key{"t", "k"};
    std::string state(GENERATE(10U, 2'500'000U), 's');
    REQUIRE(commit(*store, write_of(key, 0, load(*store, key).row.epoch, state)).etag == 1);
    if (std::size_t const added = GENERATE(0U, 5'000U); added != 0) {
        StoreWrite change = write_of(key, 1, 1, std::string(added, 'c'));
        change.appends = true;
        state += change.bytes.str();
        REQUIRE(commit(*store, change).etag == 2);
    }
    auto const owners = std::make_shared<janus::FormerOwners>();
    for (std::size_t const limit : {std::size_t{0}, state.size() - 1, state.size()}) {
        janus::StoreRow const whole = load(*store, key).row;
        janus::StoreRead const request{key, limit};
        auto const claim = [&](janus::StoreClaim wanted) {
            wanted.max_bytes = limit;
            return result_of<LoadResult>(*store, &Store::claim, wanted);
        };
        for (LoadResult const& found :
             {result_of<LoadResult>(*store, &Store::read, request),
              result_of<LoadResult>(*store, &Store::locate, request),
              result_of<LoadResult>(*store, &Store::load, request),
              claim({.key = key, .from_any = owners}),
              claim({.key = key, .from_any = owners, .is_deferred = true}),
              claim({key, whole.owner, whole.epoch})}) {
            REQUIRE(found.status == StoreStatus::done);
            CHECK((found.row.bytes == (limit < state.size() ? "" : state)));
            CHECK(found.row.omitted_bytes == (limit < state.size() ? state.size() : 0));
            CHECK((found.row.has_state && found.row.etag == whole.etag &&
                   found.row.owner == whole.owner && found.row.checksum == whole.checksum));
        }
    }
}

TEMPLATE_TEST_CASE("a store refuses a write that is not based on the latest state", "[store]",
                   ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    StoreKey const key{"t", "k"};
    std::uint64_t const epoch = load(*store, key).row.epoch;
    CHECK(commit(*store, write_of(key, 3, epoch, "x")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(key, 0, epoch, "a")).status == StoreStatus::done);
    CHECK(commit(*store, write_of(key, 0, epoch, "b")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(key, 2, epoch, "b")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(key, 1, epoch + 5, "c")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(key, 1, epoch, "c")).status == StoreStatus::done);
    CHECK(commit(*store, write_of(key, 2, epoch - 1, "d")).status == StoreStatus::conflict);
    CHECK(load(*store, key).row.bytes == "c");
}

TEMPLATE_TEST_CASE("an erased row has no state, but keeps counting its etag", "[store]",
                   ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    StoreKey const key{"t", "k"};
    std::uint64_t const epoch = load(*store, key).row.epoch;
    commit(*store, write_of(key, 0, epoch, "a"));
    StoreWrite erase = write_of(key, 1, epoch, "");
    erase.erase = true;
    CHECK(commit(*store, erase).status == StoreStatus::done);
    LoadResult const erased = load(*store, key);
    CHECK_FALSE(erased.row.has_state);
    CHECK(erased.row.etag == 2);
    CHECK(commit(*store, write_of(key, 0, epoch, "stale")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(key, 2, epoch, "")).status == StoreStatus::done);
    CHECK(load(*store, key).row.has_state);
}

TEMPLATE_TEST_CASE("many writes at once all arrive", "[store]", ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    std::vector<std::future<CommitResult>> results;
    for (int i = 0; i < 1000; ++i) {
        store->load(StoreKey{"t", std::to_string(i)}, [](LoadResult) {});
        auto promise = std::make_shared<std::promise<CommitResult>>();
        results.push_back(promise->get_future());
        store->commit(write_of({"t", std::to_string(i)}, 0, 1, std::to_string(i)),
                      [promise](CommitResult result) { promise->set_value(result); });
    }
    for (auto& result : results) {
        CHECK(wait_for(std::move(result)).status == StoreStatus::done);
    }
    CHECK(load(*store, {"t", "999"}).row.bytes == "999");
}

TEMPLATE_TEST_CASE("a reopened store keeps its rows and has a higher epoch", "[store]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    StoreKey const key{"t", "k"};
    std::uint64_t first_epoch = 0;
    {
        auto const store = provider.open();
        first_epoch = load(*store, key).row.epoch;
        REQUIRE(commit(*store, write_of(key, 0, first_epoch, "a")).status == StoreStatus::done);
    }
    auto const store = provider.open();
    LoadResult const loaded = load(*store, key);
    CHECK(loaded.row.bytes == "a");
    CHECK(loaded.row.epoch > first_epoch);
    CHECK(load(*store, key).row.epoch == loaded.row.epoch);
}

TEMPLATE_TEST_CASE("a row of a live process is refused, and a row of a dead one is taken over",
                   "[store]", DURABLE_PROVIDERS)
{
    TestType provider;
    StoreKey const key{"t", "k"};
    auto first = provider.open();
    std::uint64_t const epoch = load(*first, key).row.epoch;
    REQUIRE(commit(*first, write_of(key, 0, epoch, "a")).status == StoreStatus::done);

    auto const second = provider.open();
    LoadResult const refused = load(*second, key);
    CHECK(refused.status == StoreStatus::elsewhere);
    CHECK(refused.owner_process == ::getpid());

    first.reset();
    LoadResult const claimed = load(*second, key);
    REQUIRE(claimed.status == StoreStatus::done);
    CHECK(claimed.row.epoch == epoch + 1);
    CHECK(commit(*second, write_of(key, 1, epoch, "stale")).status == StoreStatus::conflict);
    CHECK(commit(*second, write_of(key, 1, epoch + 1, "new")).status == StoreStatus::done);
}

TEMPLATE_TEST_CASE("a value of any size can be appended to and replaced", "[store]", ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    StoreKey const key{"t", "k"};
    std::uint64_t const epoch = load(*store, key).row.epoch;
    std::uint64_t etag = 0;
    for (std::size_t const size : {5'000U, 0U, 1'023U, 1'024U, 8'000'000U, 1U}) {
        std::string value(size, '\0');
        REQUIRE(commit(*store, write_of(key, etag++, epoch, value)).status == StoreStatus::done);
        for (std::string const more : {"b", "a"}) {
            StoreWrite write = write_of(key, etag++, epoch, more);
            write.appends = true;
            write.checksum = etag;
            REQUIRE(commit(*store, write).status == StoreStatus::done);
            REQUIRE(commit(*store, write).status == StoreStatus::conflict);
            value += more;
        }
        // A rejected write does not remove the appended changes either.
        REQUIRE(commit(*store, write_of(key, 1, epoch, "")).status == StoreStatus::conflict);
        janus::StoreRow const row = load(*store, key).row;
        CHECK((row.bytes == value));
        CHECK(row.checksum == etag);
    }
}

TEMPLATE_TEST_CASE("only one of many writes based on the same state succeeds", "[store]",
                   ALL_PROVIDERS)
{
    TestType provider;
    std::vector<std::uint64_t> winners;
    auto const store = provider.open();
    load(*store, {"t", "k"});
    for (std::uint64_t i = 0; i < 300; ++i) {
        store->commit(write_of({"t", "k"}, i / 100, 1, std::to_string(i)),
                      [&, i](CommitResult result) {
                          if (result.status == StoreStatus::done) {
                              winners.push_back(i);
                          }
                      });
    }
    CHECK(load(*store, {"t", "k"}).row.bytes == "200");
    CHECK(winners == std::vector<std::uint64_t>{0, 100, 200});
}

TEMPLATE_TEST_CASE("a read changes nothing, and a claim fences off the former owner", "[store]",
                   ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const first = provider.open();
    auto const second = provider.open();
    StoreKey const key{"t", "k"};
    auto const read = [&] { return result_of<LoadResult>(*second, &Store::read, key).row; };
    auto const claim = [&](Store& store, janus::StoreRow const& seen) {
        return result_of<LoadResult>(store, &Store::claim,
                                     janus::StoreClaim{key, seen.owner, seen.epoch});
    };
    janus::StoreRow const none = read();
    REQUIRE(claim(*first, none).status == StoreStatus::done);
    CHECK(claim(*second, none).status == StoreStatus::conflict);
    REQUIRE(commit(*first, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    janus::StoreRow const seen = read();
    CHECK(seen.bytes == "a");
    REQUIRE(commit(*first, write_of(key, 1, 1, "b")).status == StoreStatus::done);
    janus::StoreRow const taken = claim(*second, seen).row;
    CHECK((taken.bytes == "b" && taken.epoch == 2 && taken.owner != seen.owner));
    CHECK(claim(*first, seen).status == StoreStatus::conflict);
    for (std::uint64_t const epoch : {1U, 2U}) {
        CHECK(commit(*first, write_of(key, 2, epoch, "stale")).status == StoreStatus::conflict);
    }
    CHECK(commit(*second, write_of(key, 2, 2, "c")).status == StoreStatus::done);
}

TEMPLATE_TEST_CASE("rows are listed by their keys and by their reminders", "[store]", ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    using Keys = std::vector<StoreKey>;
    Keys const keys{{"T", "z"}, {"t", "a"}, {"t", "erased"}, {"t", "\xFF"}, {"u", ""}};
    std::int64_t reminder = 50;
    for (StoreKey const& key : keys) {
        StoreWrite write = write_of(key, 0, load(*store, key).row.epoch, "");
        write.erase = key.key == "erased";
        write.next_reminder = janus::RowTime(write.erase ? 0 : reminder -= 10);
        commit(*store, write);
    }
    load(*store, {"t", "never stored"});
    auto const listed = [&](StoreKey const& from, std::size_t limit) {
        return result_of<janus::ListResult>(*store, &Store::list, from, limit).keys;
    };
    CHECK(listed(StoreKey{}, 2) == Keys{keys[0], keys[1]});
    CHECK(listed(keys[1], 9) == Keys{keys[1], keys[3], keys[4]});
    auto const due = [&](std::int64_t from, std::int64_t until, std::size_t limit) {
        return result_of<janus::ListResult>(*store, &Store::due, from, until, limit);
    };
    CHECK(due(0, 20, 9).keys == Keys{keys[4], keys[3]});
    CHECK(due(0, 99, 1).keys == Keys{keys[4]});
    CHECK(due(20, 99, 2).keys == Keys{keys[3], keys[1]});
    CHECK(due(20, 99, 2).last_due == 30);
}

TEMPLATE_TEST_CASE("keys of any length are stored, and listed in their order", "[store]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    std::mt19937 random(1);
    std::string noise(100'000, '\0'); // cannot be compressed
    std::ranges::generate(noise, [&] { return static_cast<char>(random()); });
    std::vector<StoreKey> keys{{"s", noise}, {"u", "short"}};
    for (std::size_t const size : {1U, 2'399U, 2'400U, 2'401U, 2'432U, 2'700U, 3'000U, 100'000U}) {
        keys.push_back({"t", noise.substr(0, size)});
        keys.push_back({"t", noise.substr(0, size) + "x"});
    }
    std::ranges::sort(keys);
    for (std::size_t i = 0; i < keys.size(); ++i) {
        StoreWrite write = write_of(keys[i], 0, load(*store, keys[i]).row.epoch, std::to_string(i));
        write.next_reminder = janus::RowTime(static_cast<std::int64_t>(i + 1));
        REQUIRE(commit(*store, write).status == StoreStatus::done);
    }
    StoreKey from;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        CHECK(load(*store, keys[i]).row.bytes == std::to_string(i));
        from = result_of<janus::ListResult>(*store, &Store::list, from, 2U).keys.at(0);
        CHECK((from == keys[i]));
        from.key += '\0';
    }
    CHECK((result_of<janus::ListResult>(*store, &Store::due, 0, 99, 99U).keys == keys));
}

TEMPLATE_TEST_CASE("a row that was given away refuses its former owner", "[store]", ModelProvider,
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const one = provider.open();
    auto const other = provider.open();
    StoreKey const key{"m.Account", "k"};
    REQUIRE(commit(*one, write_of(key, 0, load(*one, key).row.epoch, "one")).etag == 1);
    janus::StoreClaim const gift{key, one->owner(), 1, other->owner()};
    CHECK(result_of<LoadResult>(*one, &Store::claim, gift).status == StoreStatus::done);
    CHECK(commit(*one, write_of(key, 1, 2, "late")).status == StoreStatus::conflict);
    CHECK(result_of<LoadResult>(*one, &Store::locate, key).row.owner == other->owner());
    CHECK(result_of<LoadResult>(*other, &Store::locate, key).row.bytes == "one");
    CHECK(commit(*other, write_of(key, 1, 2, "two")).status == StoreStatus::done);
    other->renew_owner();
    CHECK(commit(*other, write_of(key, 2, 2, "late")).status == StoreStatus::conflict);
}

TEMPLATE_TEST_CASE("a blind claim takes only a missing row or that of a listed owner", "[store]",
                   ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    std::array const stores{provider.open(), provider.open()};
    auto const& [first, second] = stores;
    StoreKey const key{"m.Account", "k"};
    auto const claim = [&](Store& store, janus::FormerOwners former) {
        LoadResult const result = result_of<LoadResult>(
            store, &Store::claim,
            janus::StoreClaim{.key = key,
                              .to = store.owner(),
                              .from_any = std::make_shared<janus::FormerOwners>(former)});
        REQUIRE(result.status == StoreStatus::done);
        return result.row;
    };
    REQUIRE(claim(*first, {}).owner == first->owner());
    REQUIRE(commit(*first, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    StoreWrite change = write_of(key, 1, 1, "b");
    change.appends = true;
    REQUIRE(commit(*first, change).status == StoreStatus::done);
    CHECK(claim(*first, {}).bytes == "ab");
    CHECK(claim(*second, {{first->owner() + 99}, {first->owner() + 98}}).owner == first->owner());
    if (first->is_shared()) { // the store knows which processes are alive
        CHECK(claim(*second, {.gone = {}, .if_dead = {first->owner()}}).owner == first->owner());
    }
    for (int repetition = 0; repetition < 2; ++repetition) {
        janus::StoreRow const taken = claim(*second, {{first->owner()}});
        CHECK((taken.owner == second->owner() && taken.epoch == 2 && taken.bytes == "ab"));
    }
    CHECK(commit(*first, write_of(key, 2, 1, "stale")).status == StoreStatus::conflict);

    // The number 7 belongs to no process.
    result_of<LoadResult>(*second, &Store::claim, janus::StoreClaim{key, second->owner(), 2, 7});
    CHECK(claim(*first, {}).owner == 7);
    bool const sees_processes = !first->is_shared() || first->shard_count() == 1;
    CHECK((claim(*first, {.gone = {}, .if_dead = {7}}).owner != 7) == sees_processes);
}

// The target of a migration accepts the transferred mailbox only if the epoch has risen by one.
TEMPLATE_TEST_CASE("each claim raises the epoch by one, whether or not the row has been written",
                   "[store]", ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    std::array const stores{provider.open(), provider.open()};
    StoreKey const key{"m.Account", "k"};
    std::uint64_t const first_written_epoch = 3;
    std::uint64_t owner = 0;
    for (std::uint64_t epoch = 1; epoch <= 5; ++epoch) {
        Store& target = *stores[epoch % 2];
        Store& source = *stores[1 - epoch % 2];
        janus::StoreClaim const claim{key, owner, epoch - 1, target.owner()};
        CHECK(result_of<LoadResult>(source, &Store::claim, claim).row.epoch == epoch);
        CHECK(result_of<LoadResult>(target, &Store::locate, key).row.epoch == epoch);
        if (epoch == first_written_epoch) {
            CHECK(commit(target, write_of(key, 0, epoch, "a")).status == StoreStatus::done);
        }
        owner = target.owner();
    }
}

TEMPLATE_TEST_CASE("in a batch each commit has its own outcome", "[store]", DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    std::vector<std::promise<CommitResult>> results(30);
    auto const key = [](std::size_t i) { return StoreKey{"m.Account", std::to_string(i)}; };
    for (std::size_t i = 0; i < results.size(); ++i) {
        commit(*store, write_of(key(i), 0, load(*store, key(i)).row.epoch, "old"));
        StoreWrite more = write_of(key(i), 1, 1, "er");
        more.appends = true;
        commit(*store, more);
    }
    // Commit from a callback on the store's thread, so that all writes are queued before the store
    // continues.
    store->read(key(0), [&](LoadResult const&) {
        for (std::size_t i = 0; i < results.size(); ++i) {
            StoreWrite write = write_of(key(i), i % 3 == 0 ? 7 : 2, 1, "new");
            write.erase = i % 3 == 1;
            store->commit(write, [&, i](CommitResult result) { results[i].set_value(result); });
        }
    });
    for (std::size_t i = 0; i < results.size(); ++i) {
        CHECK((wait_for(results[i].get_future()).status == StoreStatus::done) == (i % 3 != 0));
        CHECK(load(*store, key(i)).row.bytes == std::array{"older", "", "new"}[i % 3]);
    }
}

TEMPLATE_TEST_CASE("the membership table rejects a racing change and a death after a heartbeat",
                   "[store]", DURABLE_PROVIDERS)
{
    using janus::detail::TableResult;
    TestType provider;
    auto const store = provider.open();
    auto const table = store->open_members();
    auto const exchange = [&](janus::detail::TableRequest request) {
        auto const result = std::make_shared<std::promise<TableResult>>();
        table->exchange(request, [result](TableResult found) { result->set_value(found); });
        return wait_for(result->get_future());
    };
    std::uint64_t const me = store->owner();
    REQUIRE(exchange({.heartbeat_node = me, .document = "one"}).failure == "");
    TableResult const lost = exchange({.heartbeat_node = me, .report = "well", .document = "two"});
    CHECK((!lost.was_replaced && lost.version == 1 && lost.document == "one"));
    CHECK((lost.heartbeats.at(0).report == "well" && !lost.heartbeats[0].has_ended));
    for (std::uint64_t const seen : {1U, 2U}) {
        CHECK(exchange({.document = "dead", .version = 1, .silent = {{me + 9, 5}, {me, seen}}})
                  .was_replaced == (seen == 2));
    }
    CHECK(exchange({.heartbeat_node = me + 1, .forgotten = {me}}).heartbeats.size() == 1);

    // An engine may keep what it has read, but it must see every change by another process.
    auto const other = store->open_members();
    for (std::uint64_t round = 0; round < 4; ++round) {
        std::string const text = round == 2 ? "" : std::string(300, static_cast<char>(round));
        std::promise<TableResult> written;
        other->exchange({me + 2, text, "view " + text, 2 + round},
                        [&written](TableResult found) { written.set_value(found); });
        REQUIRE(wait_for(written.get_future()).was_replaced);
        for (TableResult const& read : {exchange({}), exchange({})}) {
            auto const row =
                std::ranges::find(read.heartbeats, me + 2, &janus::detail::Heartbeat::node);
            REQUIRE(row != read.heartbeats.end());
            CHECK((read.document == "view " + text && row->report == text));
            CHECK(row->counter == round + 1);
        }
    }
}
