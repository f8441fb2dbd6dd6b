#pragma once
// A private PostgreSQL server for one test. The test is skipped if PostgreSQL is not installed.

#include <catch2.hpp>

#include <cstdlib>
#include <string>

#include <janus/store.hpp>

#include "store_calls.hpp"
#include "temporary_folder.hpp"

class PostgresqlServer {
public:
    // With what `original` has now.
    explicit PostgresqlServer(PostgresqlServer const* original = nullptr)
    {
        if (original != nullptr) {
            original->tell("copy", host());
        }
        tell("start");
    }
    ~PostgresqlServer() { run("kill", ""); }

    std::string host() const { return folder_.file(""); }
    std::string url() const { return "postgresql:///postgres?user=janus&host=" + host(); }
    std::unique_ptr<janus::Store> open() const { return janus::open_store(url(), "test"); }
    // See tests/harness/postgresql.sh.
    void tell(std::string const& action, std::string const& argument = {}) const
    {
        REQUIRE(run(action, argument) == 0);
    }

    // See providers.hpp.
    void begin_outage() const { tell("kill"); }
    void end_outage() const { tell("start"); }
    // The server dies between the commit and its answer.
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

    // Writes of a state, and nothing else, wait for a standby that never comes. Both restart it.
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
