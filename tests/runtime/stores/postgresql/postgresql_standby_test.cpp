// Tests a store whose server has a real standby, as a role without special rights. The checks of a
// test case share these servers.

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "postgresql_clients.hpp"

namespace postgresql_standby_test {

using Catch::Matchers::ContainsSubstring;
using janus::Store;
using janus::StoreStatus;
using janus::detail::Replication;
using namespace postgresql_clients;
using namespace store_calls;

janus::StoreKey const account{"t", "k"};

struct Servers {
    PostgresqlServer const primary;
    std::string const url = url_of_plain_role(primary);
    Person admin{primary.url()};
    std::optional<PostgresqlServer> standby;

    // Changes a setting, and waits until the server's processes have been told.
    void start_standby()
    {
        // Waiting commits are released only when the standby reports, by default every 10 s.
        admin.reload("wal_receiver_status_interval", "1s");
        admin.reload("fsync", "off"); // the standby would spend seconds on syncing its copy
        standby.emplace(&primary, "standby");
        admin.await("EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming')");
    }
    void await_waiting_commit()
    {
        admin.await("EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')");
    }
    std::unique_ptr<Store> open_with(PostgresqlServer const& first, PostgresqlServer const& second)
    {
        return janus::open_store(url + "&host=" + first.host() + "," + second.host(), "test");
    }
};

Replication replication_at(std::string const& url)
{
    auto const store = janus::open_store(url, "test");
    TableResult const result = exchange_with(*store->open_members(), {.heartbeat_node = 1});
    REQUIRE(result.failure == "");
    postgresql_clients::AwaitedLog log;
    auto const without_cluster = janus::open_store(url, "test");
    without_cluster->features().diagnosis->set_log(log);
    CHECK(log.contains("no synchronous one") == (result.replication == Replication::asynchronous));
    return result.replication;
}

void heartbeat_reports_what_a_failover_can_lose(Servers& s)
{
    CHECK(replication_at(s.url) == Replication::none);
    s.admin.sql("SELECT 1 FROM pg_create_physical_replication_slot('absent')");
    CHECK(replication_at(s.url) == Replication::asynchronous);
    s.admin.sql("SELECT pg_drop_replication_slot('absent')");
    s.start_standby();
    CHECK(replication_at(s.url) == Replication::asynchronous);
    s.admin.reload("synchronous_standby_names", "*");
    CHECK(replication_at(s.url) == Replication::synchronous);
    CHECK(replication_at(s.url + "&options=-csynchronous_commit%3Dlocal") ==
          Replication::asynchronous);
}

// The commit must also wait although the server was told meanwhile that commits need not.
void cancelled_wait_for_the_standby_is_no_success(Servers& s)
{
    s.admin.sql("ALTER ROLE app SET client_min_messages = error");
    auto const store = janus::open_store(s.url, "test");
    auto const table = store->open_members();
    load(*store, account);
    s.admin.reload("synchronous_standby_names", "absent");
    s.admin.reload("synchronous_commit", "off");
    auto const cancel = [&] {
        s.await_waiting_commit();
        s.admin.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity"
                    " WHERE wait_event = 'SyncRep'");
    };
    auto heartbeat = start_exchange(*table, {.heartbeat_node = 1});
    cancel();
    CHECK_THAT(wait_for(std::move(heartbeat)).failure, ContainsSubstring("warned"));
    auto write = start_commit(*store, write_of(account, 0, 1, "a"));
    s.await_waiting_commit();
    s.admin.reload("synchronous_commit", "on");
    cancel();
    CHECK(wait_for(std::move(write)).status == StoreStatus::unknown);

    // The repeated write gets no result until the standby has the first one.
    auto repeated = start_commit(*store, write_of(account, 0, 1, "a"));
    s.await_waiting_commit();
    CHECK(is_pending(repeated));
    s.admin.reload("synchronous_standby_names", "*");
    CHECK(wait_for(std::move(repeated)).status == StoreStatus::conflict);
    CHECK(load(*store, account).row.etag == 1);
}

// One host accepts connections and never responds, and one is a standby.
void silent_host_and_standby_are_passed_over(Servers& s)
{
    TemporaryFolder const silent;
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    silent.file(".s.PGSQL.5432").copy(address.sun_path, sizeof address.sun_path - 1);
    int const listener = ::socket(AF_UNIX, SOCK_STREAM, 0);
    REQUIRE(::bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::listen(listener, 8) == 0);
    CHECK_NOTHROW(janus::open_store(s.url + "&connect_timeout=9999&host=" + silent.file("") + "," +
                                        s.standby->host() + "," + s.primary.host(),
                                    "test"));
    ::close(listener);
}

// A program starts while there is no primary. Afterwards both servers claim to be the primary, and
// commits on the former one hang, as they do while its Patroni is paused.
void node_leaves_a_primary_that_hangs(Servers& s)
{
    auto const store = s.open_with(s.primary, *s.standby);
    auto const table = store->open_members();
    CHECK(load(*store, account).row.epoch == 2);
    auto early = std::async(std::launch::async, [&] {
        return janus::open_store(s.url + "&connect_timeout=60&host=" + s.standby->host(), "test");
    });
    s.standby->tell("sql", "SELECT pg_promote()");
    CHECK_NOTHROW(early.get());

    auto write = start_commit(*store, write_of(account, 1, 2, "lost"));
    CHECK_THAT(exchange_with(*table, {.heartbeat_node = 1}).failure,
               ContainsSubstring("has not responded for 3 seconds"));
    CHECK(exchange_with(*table, {.heartbeat_node = 1}).timeline == 2);
    CHECK_THAT(wait_for(std::move(write)).failure.text, ContainsSubstring("has taken over"));
    CHECK(load(*store, account).row.bytes == "a");
}

// The promoted server refuses a write, and the former primary is back, on a lower timeline.
void timeline_may_go_down(Servers& s)
{
    s.admin.reload("synchronous_standby_names", "");
    auto const store = s.open_with(*s.standby, s.primary);
    store->features().timelines->stay_on(2);
    REQUIRE(load(*store, {"t", "other"}).status == StoreStatus::done);
    s.standby->tell("sql", "CREATE FUNCTION demoted() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                           " RAISE read_only_sql_transaction; END'; CREATE TRIGGER demoted BEFORE"
                           " UPDATE ON janus_grains FOR EACH ROW EXECUTE FUNCTION demoted()");
    CHECK(commit(*store, write_of({"t", "other"}, 0, 1, "a")).status == StoreStatus::unavailable);
    CHECK_THAT(load(*store, account).failure.text, ContainsSubstring("has taken over"));
    store->features().timelines->stay_on(1);
    CHECK(load(*store, account).row.bytes == "lost");
}

TEST_CASE("a store verifies its server and its commits, and follows the primary", "[store]")
{
    Servers servers;
    heartbeat_reports_what_a_failover_can_lose(servers);
    cancelled_wait_for_the_standby_is_no_success(servers);
    silent_host_and_standby_are_passed_over(servers);
    node_leaves_a_primary_that_hangs(servers);
    timeline_may_go_down(servers);
}

} // namespace postgresql_standby_test
