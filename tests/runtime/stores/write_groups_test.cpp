// The part of the conformance suite for stores that covers writes with guests. The checks of a test
// case share one store, because starting a server takes longer than all of them.

#include <catch2.hpp>

#include "providers.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/store_engine.hpp"
#include "store_calls.hpp"

namespace write_groups_test {

using Catch::Matchers::ContainsSubstring;
using janus::CommitResult;
using janus::GuestWrite;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreRow;
using janus::StoreStatus;
using janus::StoreWrite;
using postgresql_clients::start_commit;
using namespace store_calls;

constexpr std::uint64_t other_node = 4'242;

StoreRow row_of(Store& store, StoreKey const& key)
{
    LoadResult const found = result_of<LoadResult>(store, &Store::read, key);
    INFO(found.failure.text);
    REQUIRE(found.status == StoreStatus::done);
    return found.row;
}

// Gives the row to `owner` unless it has one, and returns the write that its owner would make next.
GuestWrite next(Store& store, StoreKey const& key, std::string bytes, std::uint64_t owner = 0)
{
    if (row_of(store, key).owner == 0) {
        janus::StoreClaim const claim{.key = key, .to = owner};
        REQUIRE(result_of<LoadResult>(store, &Store::claim, claim).status == StoreStatus::done);
    }
    StoreRow const row = row_of(store, key);
    return {write_of(key, row.etag, row.epoch, std::move(bytes)), row.owner};
}

StoreWrite group_of(GuestWrite host, std::vector<GuestWrite> guests)
{
    host.write.guests = std::make_shared<std::vector<GuestWrite>>(std::move(guests));
    return host.write;
}

void require_stored(Store& store, StoreWrite const& write)
{
    CommitResult const result = commit(store, write);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
    CHECK(result.etag == write.expect_etag + 1);
}

// Returns the statuses of writes that reach a database store in one batch.
std::vector<StoreStatus> commit_together(Store& store, std::vector<StoreWrite> const& writes)
{
    std::promise<void> gate;
    if (store.is_shared()) {
        store.read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    }
    std::vector<std::future<CommitResult>> results;
    for (StoreWrite const& write : writes) {
        results.push_back(start_commit(store, write));
    }
    gate.set_value();
    std::vector<StoreStatus> statuses;
    for (auto& result : results) {
        statuses.push_back(wait_for(std::move(result)).status);
    }
    return statuses;
}

void guests_make_every_kind_of_write(Store& store)
{
    StoreKey const host{"t", "host"}, longest{"u", std::string(5'000, 'k')};
    StoreKey const grown{"t", "grown"}, erased{"u", "erased"}, large{"t", "large"};
    std::string const megabytes(2 << 20, 'x');
    require_stored(
        store, group_of(next(store, host, "h"),
                        {next(store, longest, "l", other_node), next(store, grown, "a", other_node),
                         next(store, large, megabytes), next(store, erased, "e", 7)}));
    CHECK(row_of(store, longest).bytes == "l");
    CHECK(row_of(store, longest).owner == other_node);
    CHECK((row_of(store, large).bytes == megabytes));

    GuestWrite append = next(store, grown, "b"), erase = next(store, erased, "");
    append.write.appends = erase.write.erase = true;
    append.write.write_id = 78;
    append.write.checksum = 12'345;
    append.write.next_reminder = janus::RowTime(9'000);
    append.write.purge_at = janus::RowTime(8'000);
    StoreWrite const second = group_of(next(store, host, "i"), {append, erase});
    require_stored(store, second);
    CHECK(commit(store, second).status == StoreStatus::conflict);
    StoreRow const row = row_of(store, grown);
    CHECK((row.bytes == "ab" && row.etag == 2 && row.write_id == 78 && row.checksum == 12'345));
    CHECK(row.next_reminder.millis() == 9'000);
    CHECK((!row_of(store, erased).has_state && row_of(store, erased).etag == 2));

    require_stored(store, group_of(next(store, host, "j"), {next(store, grown, "c")}));
    CHECK(row_of(store, grown).bytes == "c");
    auto const listed = result_of<janus::ListResult>(store, &Store::list, StoreKey{"u", ""}, 9U);
    CHECK((listed.keys == std::vector{longest}));
    if (janus::detail::StorePurging* const purging = store.features().purging) {
        std::promise<janus::detail::CandidatePage> page;
        purging->list_candidates({{janus::RowTime(7'999), {}}, janus::RowTime(8'000), 9},
                                 [&](auto found) { page.set_value(found); });
        CHECK((wait_for(page.get_future()).rows.at(0).key == grown));
    }
}

// The first round has rows that were never written.
void any_failed_condition_changes_no_row(Store& store)
{
    using Damage = void (*)(GuestWrite&);
    std::array<Damage, 4> const damages{[](GuestWrite& one) { ++one.write.expect_etag; },
                                        [](GuestWrite& one) { ++one.write.epoch; },
                                        [](GuestWrite& one) { one.write.key.key = "missing"; },
                                        [](GuestWrite& one) { one.write.key.type = "unknown"; }};
    std::array<StoreKey, 3> const keys{{{"t", "first"}, {"t", "second"}, {"v", "third"}}};
    for (std::uint64_t etag = 0; etag < 3; ++etag) {
        std::vector<GuestWrite> rows{next(store, keys[0], "x"), next(store, keys[1], "x", 7),
                                     next(store, keys[2], "x", other_node)};
        rows[1].write.appends = etag == 2;
        auto const require_conflict = [&](std::vector<GuestWrite> const& all) {
            StoreWrite const group = group_of(all[0], {all.begin() + 1, all.end()});
            REQUIRE(commit(store, group).status == StoreStatus::conflict);
            for (StoreKey const& key : keys) {
                REQUIRE(row_of(store, key).etag == etag);
            }
        };
        for (std::size_t i = 0; i < rows.size() * damages.size(); ++i) {
            CAPTURE(etag, i);
            std::vector<GuestWrite> damaged = rows;
            damages[i / rows.size()](damaged[i % rows.size()]);
            require_conflict(damaged);
        }
        require_conflict({rows[0], rows[1], {rows[2].write, store.owner()}});
        require_conflict({rows[0], rows[1], rows[2], rows[1]});
        require_conflict({rows[0], rows[1], rows[0]});
        require_stored(store, group_of(rows[0], {rows[1], rows[2]}));
    }
}

// Group 3 has a stale guest, and group 6 wants the guest of group 5. The guest of group 7 settles
// before its group, and that of group 8 after it.
void a_conflict_spares_the_rest_of_the_batch(Store& store)
{
    auto const key = [](char const* role, int i) {
        return StoreKey{"t", role + std::to_string(i)};
    };
    std::vector<StoreWrite> writes{next(store, key("guest", 7), "settled").write};
    std::vector expected{StoreStatus::done};
    for (int i = 0; i < 10; ++i) {
        GuestWrite guest = next(store, key("guest", i == 6 ? 5 : i), std::to_string(i));
        guest.write.epoch += i == 3 ? 1 : 0;
        writes.push_back(group_of(next(store, key("host", i), "h"), {guest}));
        expected.push_back(i == 3 || i == 6 || i == 7 ? StoreStatus::conflict : StoreStatus::done);
        writes.push_back(next(store, key("plain", i), "p").write);
        expected.push_back(StoreStatus::done);
    }
    writes.push_back(next(store, key("guest", 8), "settled").write);
    expected.push_back(StoreStatus::conflict);
    CHECK(commit_together(store, writes) == expected);
    std::string stored;
    for (int i = 0; i < 10; ++i) {
        stored += row_of(store, key("host", i)).bytes + row_of(store, key("guest", i)).bytes + ' ';
    }
    CHECK(stored == "h0 h1 h2  h4 h5  settled h8 h9 ");
}

TEMPLATE_TEST_CASE("a write with guests changes all rows or none", "[store]", MemoryProvider,
                   ToyProvider, ModelProvider, SqliteProvider, PostgresqlServer)
{
    TestType provider;
    auto const store = provider.open();
    REQUIRE(store->has_one_database());
    guests_make_every_kind_of_write(*store);
    any_failed_condition_changes_no_row(*store);
    a_conflict_spares_the_rest_of_the_batch(*store);

    StoreKey const host{"t", "in doubt"}, guest{"u", "in doubt"};
    StoreWrite const group = group_of(next(*store, host, "h"), {next(*store, guest, "g", 7)});
    std::future<CommitResult> result;
    provider.lose_answer(*store, [&] { result = start_commit(*store, group); });
    REQUIRE(wait_for(std::move(result)).status == StoreStatus::unknown);
    result_of<LoadResult>(*store, &Store::read, host); // may fail, when it finds the session lost
    std::uint64_t const etag = row_of(*store, host).etag;
    CHECK(row_of(*store, guest).etag == etag);
    CHECK(commit(*store, group).status == (etag == 1 ? StoreStatus::conflict : StoreStatus::done));
    CHECK((row_of(*store, host).etag == 1 && row_of(*store, guest).etag == 1));
}

TEST_CASE("a store on Citus refuses a write with guests", "[store]")
{
    PostgresqlBuckets const provider;
    auto const store = provider.open();
    CHECK_FALSE(store->has_one_database());
    StoreKey const host{"t", "host"};
    CommitResult const result =
        commit(*store, group_of(next(*store, host, "h"), {next(*store, {"t", "guest"}, "g")}));
    CHECK((result.status == StoreStatus::unavailable && result.failure.is_row_specific));
    CHECK_THAT(result.failure.text, ContainsSubstring("Use `post`"));
    CHECK(row_of(*store, host).etag == 0);
}

// The store must have a unique index `one_name` on the exposed field `name` of the type "t".
void only_the_duplicate_is_refused(Store& store)
{
    auto const named = [&](std::string const& key, std::string const& name) {
        GuestWrite one = next(store, {"t", key}, name);
        one.write.columns = {"{\"name\":\"" + name + "\"}", "{}"};
        return one;
    };
    std::vector const expected{StoreStatus::done, StoreStatus::duplicate, StoreStatus::done,
                               StoreStatus::duplicate};
    CHECK(commit_together(store,
                          {named("a", "ann").write, named("b", "ann").write, named("c", "cy").write,
                           group_of(named("d", "di"), {named("e", "cy")})}) == expected);
    CHECK(row_of(store, {"t", "d"}).etag == 0);
    CommitResult const refused = commit(store, named("c", "ann").write);
    CHECK((refused.status == StoreStatus::duplicate && refused.failure.is_row_specific));
    CHECK_THAT(refused.failure.text, ContainsSubstring("one_name"));
    CHECK(row_of(store, {"t", "c"}).bytes == "cy");
    require_stored(store, write_of({"t", "b"}, 0, 1, "bo")); // the refusal has kept the claim
}

TEST_CASE("SQLite reports the unique index that refuses a write", "[store]")
{
    SqliteProvider provider;
    auto const store = provider.open();
    janus::detail::SqliteConnection(provider.folder.file("store.db"))
        .run("CREATE UNIQUE INDEX one_name ON grains (json_extract(indexed_fields, '$.name'))");
    only_the_duplicate_is_refused(*store);
}

TEST_CASE("a group on PostgreSQL copes with a unique index and with a locked guest", "[store]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    StoreKey const host{"t", "host"}, guest{"u", "guest"}, free{"t", "free"};
    StoreWrite const group = group_of(next(*store, host, "h"), {next(*store, guest, "g", 7)});
    StoreWrite const other = group_of(next(*store, free, "f"), {next(*store, {"u", "free"}, "f")});
    postgresql_clients::Person person(server.url());
    person.sql("CREATE UNIQUE INDEX one_name ON janus_" + janus::detail::table_name_of("t") +
               " ((indexed_fields->>'name'))");
    only_the_duplicate_is_refused(*store);

    person.begin("SELECT 1 FROM janus_grains WHERE key = 'guest' FOR UPDATE");
    std::promise<void> gate; // makes the next requests form one batch
    store->read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    auto waiting = start_commit(*store, group);
    auto passing = start_commit(*store, other);
    auto following = start_commit(*store, write_of(host, 1, group.epoch, "later"));
    gate.set_value();
    CHECK(wait_for(std::move(passing)).status == StoreStatus::done);
    CHECK(postgresql_clients::is_pending(waiting));
    CHECK(person.sql("SELECT etag FROM janus_grains WHERE key = 'host'") == 0);
    person.sql("COMMIT");
    CHECK(wait_for(std::move(waiting)).status == StoreStatus::done);
    CHECK(wait_for(std::move(following)).status == StoreStatus::done);
    CHECK(row_of(*store, guest).bytes == "g");
}

} // namespace write_groups_test
