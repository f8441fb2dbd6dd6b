#pragma once
// A private PostgreSQL server for one test. The test is skipped if PostgreSQL is not installed.

#include <catch2.hpp>

#include <cstdlib>
#include <string>

#include <janus/store.hpp>

#include "../store_calls.hpp"
#include "../temporary_folder.hpp"

class PostgresqlServer {
public:
    // Starts a server. If `original` is given, the server starts with a copy of its current data,
    // and replicates it if `action` is "standby".
    explicit PostgresqlServer(PostgresqlServer const* original = nullptr,
                              char const* action = "copy")
    {
        if (original != nullptr) {
            original->tell(action, host());
        }
        tell("start");
    }
    ~PostgresqlServer() { run("kill", ""); }

    std::string host() const { return folder_.file(""); }
    std::string url() const { return "postgresql:///postgres?user=janus&host=" + host(); }
    std::unique_ptr<janus::Store> open() const { return janus::open_store(url(), "test"); }
    // Runs an action of tests/harness/postgresql.sh, which must succeed.
    void tell(std::string const& action, std::string const& argument = {}) const
    {
        REQUIRE(run(action, argument) == 0);
    }

    // See providers.hpp.
    static constexpr std::string_view engine = "postgresql";
    void begin_outage() const { tell("kill"); }
    void end_outage() const { tell("start"); }
    // Calls `send`, and kills the server after the commit but before its response.
    void lose_answer(janus::Store& store, std::function<void()> const& send) const
    {
        let_writes_wait();
        for (int i = 0; i < 2; ++i) { // the first call may be the one that notices the restart
            store_calls::load(store, {"t", "other"});
        }
        send();
        tell("sql", "SET statement_timeout = '60s'; DO 'BEGIN WHILE NOT EXISTS (SELECT FROM"
                    " pg_stat_activity WHERE wait_event = ''SyncRep'') LOOP"
                    " PERFORM pg_stat_clear_snapshot(); END LOOP; END'");
        let_writes_end();
    }

    // Makes writes of a grain's state, and no other writes, wait for a standby that does not exist.
    // This function and `let_writes_end` both restart the server.
    void let_writes_wait() const
    {
        tell("sql", "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        tell("sql", "ALTER ROLE janus SET synchronous_commit = local");
        tell("sql", "ALTER TABLE janus_grains ADD CHECK (CASE WHEN etag = 0 THEN true ELSE"
                    " set_config('synchronous_commit', 'on', true) = 'on' END)");
        tell("kill");
        tell("start");
    }
    void let_writes_end() const
    {
        tell("sql", "ALTER SYSTEM RESET synchronous_standby_names");
        tell("kill");
        tell("start");
    }

private:
    int run(std::string const& action, std::string const& argument) const
    {
        return std::system(("bash '" JANUS_SOURCE_DIR "/tests/harness/postgresql.sh' " + action +
                            " '" + host() + "' \"" + argument + '"')
                               .c_str());
    }

    TemporaryFolder const folder_;
};
