// Tests a store that shares its server with other clients. The checks of a test case share one
// server, because starting it takes longer than most of them.

#include "postgresql/schema.hpp"
#include "postgresql_clients.hpp"

namespace postgresql_locks_test {

using Catch::Matchers::ContainsSubstring;
using janus::CommitResult;
using janus::LoadResult;
using janus::Store;
using janus::StoreKey;
using janus::StoreStatus;
using namespace postgresql_clients;
using namespace store_calls;

struct Setting {
    PostgresqlServer const server;
    std::string const url = url_of_plain_role(server);
    AwaitedLog log;
    std::unique_ptr<Store> store = janus::open_store(url, "test");
    Person person{url + "&application_name=janus"}; // looks as much like a node as a person can

    Setting() { store->features().diagnosis->set_log(log); }
    StoreKey owned(std::string key)
    {
        REQUIRE(load(*store, {"t", key}).status == StoreStatus::done);
        return {"t", key};
    }
};

// Sends the beginning of a batch and then falls silent, as a node does that freezes.
class FrozenNode {
public:
    FrozenNode(Setting& setting, char const* statement)
        : session_(std::make_shared<janus::detail::SessionGroup>(setting.url), janus::seconds(60))
    {
        session_.open();
        session_.server().queue(statement);
        // The value is large enough to make libpq send a part of it.
        session_.server().queue("SELECT $1::bytea", {std::string(100'000, 'x')});
        setting.person.await("EXISTS (SELECT FROM pg_stat_activity WHERE backend_xid IS NOT NULL"
                             " AND wait_event = 'ClientRead')");
    }

private:
    janus::detail::Session session_;
};

void locked_row_delays_only_its_own_requests(Setting& s)
{
    StoreKey const locked = s.owned("locked"), free = s.owned("free");
    std::string const backend = std::to_string(s.person.sql("SELECT pg_backend_pid()"));
    CHECK(s.store->features().diagnosis->find_problems().problems.empty());
    s.person.begin("SELECT 1 FROM janus_grains WHERE key = 'locked' FOR UPDATE");
    std::promise<void> gate; // makes the next three requests form one batch
    s.store->read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    auto first = start_commit(*s.store, write_of(locked, 0, 1, "first"));
    auto unrelated = start_commit(*s.store, write_of(free, 0, 1, "a"));
    auto second = start_commit(*s.store, write_of(locked, 1, 1, "second"));
    gate.set_value();
    CHECK(wait_for(std::move(unrelated)).status == StoreStatus::done);
    auto third = start_commit(*s.store, write_of(locked, 2, 1, "third"));

    CHECK_THAT(s.store->features().diagnosis->find_problems().problems.at(0),
               ContainsSubstring("session " + backend));
    CHECK(s.log.await("session " + backend + " (user app, application janus) holds a lock"));
    CHECK(commit(*s.store, write_of(free, 1, 1, "b")).status == StoreStatus::done);
    CHECK(is_pending(first));
    s.person.sql("COMMIT"); // throws if the person's session was terminated
    for (auto* const result : {&first, &second, &third}) {
        CHECK(wait_for(std::move(*result)).status == StoreStatus::done);
    }
}

void blind_claim_passes_the_writer_of_a_row_that_it_leaves(Setting& s)
{
    StoreKey const key = s.owned("busy");
    s.person.begin("UPDATE janus_grains SET stored_at = 1 WHERE key = 'busy'");
    auto const former = std::make_shared<janus::FormerOwners>(janus::FormerOwners{{7}, {8}});
    janus::StoreClaim const claim{.key = key, .to = 9, .from_any = former};
    CHECK(result_of<LoadResult>(*s.store, &Store::claim, claim).row.owner == s.store->owner());
    s.person.sql("COMMIT");
}

void uncommitted_insert_delays_only_its_own_row(Setting& s)
{
    s.person.begin("INSERT INTO janus_grains (type, key, owner) VALUES ('t', 'new 7', 1)");
    std::vector<std::promise<LoadResult>> results(20);
    s.store->read({}, [&](LoadResult const&) {
        for (std::size_t i = 0; i < results.size(); ++i) {
            s.store->load(StoreKey{"t", "new " + std::to_string(i)},
                          [&, i](LoadResult found) { results[i].set_value(found); });
        }
    });
    auto blocked = results[7].get_future();
    for (std::size_t i = 0; i < results.size(); ++i) {
        CHECK((i == 7 || wait_for(results[i].get_future()).status == StoreStatus::done));
    }
    CHECK(is_pending(blocked));
    s.person.sql("ROLLBACK");
    CHECK(wait_for(std::move(blocked)).status == StoreStatus::done);
}

void locked_table_delays_writes_but_no_reads(Setting& s)
{
    StoreKey const key = s.owned("table");
    s.person.begin("LOCK janus_grains IN SHARE MODE");
    auto write = start_commit(*s.store, write_of(key, 0, 1, "a"));
    CHECK(result_of<LoadResult>(*s.store, &Store::read, StoreKey{"t", "free"}).row.bytes == "b");
    CHECK(is_pending(write));
    s.person.sql("COMMIT");
    CHECK(wait_for(std::move(write)).status == StoreStatus::done);
}

void locked_table_of_one_type_delays_no_other_type(Setting& s)
{
    StoreKey const locked{"u", "k"}, free = s.owned("other type");
    REQUIRE(load(*s.store, locked).status == StoreStatus::done);
    s.person.begin(("LOCK " + janus::detail::table_of_type("u")).c_str());
    std::promise<void> gate; // makes the next two requests form one batch
    s.store->read(free, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    auto blocked = start_commit(*s.store, write_of(locked, 0, 1, "a"));
    auto unrelated = start_commit(*s.store, write_of(free, 0, 1, "a"));
    gate.set_value();
    CHECK(wait_for(std::move(unrelated)).status == StoreStatus::done);
    CHECK(is_pending(blocked));
    s.person.sql("COMMIT");
    CHECK(wait_for(std::move(blocked)).status == StoreStatus::done);
}

void frozen_node_loses_its_row_locks(Setting& s)
{
    StoreKey const key = s.owned("frozen");
    FrozenNode const node(s, "UPDATE janus_grains SET etag = 9 WHERE key = 'frozen'");
    CHECK(commit(*s.store, write_of(key, 0, 1, "a")).status == StoreStatus::done);
    CHECK(s.log.await("because its node has stalled"));
}

void frozen_node_cannot_block_its_removal(Setting& s)
{
    auto const table = s.store->open_members();
    REQUIRE(exchange_with(*table, {.heartbeat_node = 2}).failure == "");
    FrozenNode const node(s, "UPDATE janus_heartbeats SET counter = 2 WHERE node = 2");
    TableRequest const removal{.heartbeat_node = 1, .document = "dead", .silent = {{2, 1}}};
    TableResult result = exchange_with(*table, removal);
    CHECK((!result.was_replaced && result.heartbeats.size() == 2));
    for (int i = 0; i < 200 && !result.was_replaced; ++i) {
        result = exchange_with(*table, removal);
        REQUIRE(result.failure == "");
    }
    CHECK(result.was_replaced);
}

void closing_the_store_ends_the_wait_for_a_lock(Setting& s)
{
    StoreKey const key = s.owned("closed");
    s.person.begin("SELECT 1 FROM janus_grains WHERE key = 'closed' FOR UPDATE");
    auto write = start_commit(*s.store, write_of(key, 0, 1, "a"));
    s.store.reset();
    CommitResult const result = wait_for(std::move(write));
    CHECK((result.status == StoreStatus::unavailable && !result.failure.is_row_specific));
}

TEST_CASE("a lock of another client delays only the rows that it covers", "[store]")
{
    Setting setting;
    locked_row_delays_only_its_own_requests(setting);
    blind_claim_passes_the_writer_of_a_row_that_it_leaves(setting);
    uncommitted_insert_delays_only_its_own_row(setting);
    locked_table_delays_writes_but_no_reads(setting);
    locked_table_of_one_type_delays_no_other_type(setting);
    frozen_node_loses_its_row_locks(setting);
    frozen_node_cannot_block_its_removal(setting);
    closing_the_store_ends_the_wait_for_a_lock(setting);
}

// The trigger raises the SQLSTATE that the new state names.
void only_errors_of_the_row_are_permanent(Setting& s)
{
    s.person.sql("CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''%'',"
                 " repeat(''x'', 9999) USING ERRCODE = encode(NEW.bytes, ''escape''); END'");
    s.person.sql("CREATE TRIGGER veto BEFORE UPDATE ON janus_grains FOR EACH ROW"
                 " WHEN (NEW.key = 'vetoed') EXECUTE FUNCTION veto()");
    StoreKey const key = s.owned("vetoed");
    for (auto const& [sqlstate, is_permanent] : {std::pair{"22021", true},
                                                 {"23514", true},
                                                 {"54000", true},
                                                 {"P0001", true},
                                                 {"XX001", true},
                                                 {"53100", false},
                                                 {"53200", false},
                                                 {"57014", false},
                                                 {"58030", false},
                                                 {"42501", false},
                                                 {"25006", false}}) {
        CAPTURE(sqlstate);
        CommitResult const result = commit(*s.store, write_of(key, 0, 1, sqlstate));
        CHECK(result.status == StoreStatus::unavailable);
        CHECK(result.failure.is_row_specific == is_permanent);
        CHECK(result.failure.text.size() < 2'000);
    }
}

void added_column_breaks_no_prepared_statement(Setting& s)
{
    s.person.sql("ALTER TABLE janus_grains ADD note text");
    CHECK(commit(*s.store, write_of(s.owned("column"), 0, 1, "a")).status == StoreStatus::done);
}

void no_heartbeat_without_a_session_for_rows(Setting& s)
{
    auto const table = s.store->open_members();
    Person admin(s.server.url());
    admin.sql("ALTER ROLE app NOLOGIN");
    admin.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_locks WHERE locktype = 'advisory'"
              " AND (classid::bigint << 32 | objid::bigint) = " +
              std::to_string(s.store->owner()));
    for (int i = 0; i < 2; ++i) { // the first call only finds the session lost
        load(*s.store, {"t", "k"});
    }
    CHECK_THAT(exchange_with(*table, {.heartbeat_node = 1}).failure, ContainsSubstring("log in"));
    TableResult const read = exchange_with(*table, {});
    CHECK((read.failure == "" && read.heartbeats.empty()));
    admin.sql("ALTER ROLE app LOGIN");
    s.owned("k");
    CHECK(exchange_with(*table, {.heartbeat_node = 1}).failure == "");
}

TEST_CASE("the store copes with what an administrator has done", "[store]")
{
    Setting setting;
    only_errors_of_the_row_are_permanent(setting);
    added_column_breaks_no_prepared_statement(setting);
    no_heartbeat_without_a_session_for_rows(setting);
}

TEST_CASE("a locked table is explained to a program that starts", "[store][timeout]")
{
    Setting s;
    s.person.begin("LOCK janus_grains IN SHARE MODE");
    CHECK_THROWS_WITH(janus::open_store(s.url, ""), ContainsSubstring("locked by session"));
}

} // namespace postgresql_locks_test
