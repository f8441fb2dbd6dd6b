// The statements of PrimaryProof and DatabaseWatch, and the test for a recovery to a point in time.
// `Tables::sql` explains the comments inside the statements.
#include "postgresql/database_watch.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include <janus/values/text/print.hpp>

namespace janus::detail {

// -- the proof that a server is the primary

void PrimaryProof::check_standbys(Session& session)
{
    has_synchronous_standby_ = session.has_synchronous_standby();
}

// The types of the runtime's own rows begin with '@'.
bool PrimaryProof::is_wanted_by(BatchingStore::Requests requests)
{
    return std::ranges::any_of(requests, [](BatchingStore::Request const& request) {
        return request.call == BatchingStore::Call::list && request.limit != 0 &&
               !request.write.key.type.starts_with('@');
    });
}

// A row lock is logged like a write, but leaves no dead row and nothing for logical replication.
// Citus would lock the row of `janus_format` on every worker.
void PrimaryProof::queue(Pipeline& server, bool has_buckets)
{
    server.queue(has_buckets ? "SELECT FROM janus_buckets LIMIT 1 FOR KEY SHARE"
                             : "SELECT FROM janus_format LIMIT 1 FOR KEY SHARE");
}

// -- the watch on the database

namespace {

// A process that is killed leaves its row behind. The row of a process that is merely frozen or cut
// off must outlast any such outage, because that process exits if its row is missing.
constexpr char const* remove_old_counters_sql = R"(
    DELETE FROM janus_processes WHERE raised_at < now() - interval '7 days' /*+AND bucket = ?*/)";
constexpr char const* add_counter_sql = R"(
    INSERT INTO janus_processes (id, count, raised_at/*+, bucket*/) VALUES ($1, 0, now()/*+, ?*/)
    ON CONFLICT DO NOTHING)";
// The stored count is higher than the known one if the result of a commit was lost.
constexpr char const* raise_counter_sql = R"(
    UPDATE janus_processes SET count = count + 1, raised_at = now()
    WHERE id = $1 AND count >= $2 /*+AND bucket = ?*/ RETURNING count)";

} // namespace

void DatabaseWatch::check(Session& session, Tables const& tables, Log& log, bool can_rejoin)
{
    LockGuard const guard(lock_);
    std::uint64_t const timeline = session.timeline();
    if (timeline_ != 0 && !seen_timelines_.contains(timeline) &&
        is_recovered_to_target(session.server())) {
        exit_for_replaced_store(log, store_, "its server was recovered to a point in time");
    }
    // On Citus, the shard with the counter may have moved to another worker.
    if (std::exchange(tables_, tables) != tables) {
        count_ = 0;
    }
    // A promotion raises the timeline. pg_upgrade and a move by logical replication can lower it.
    if (timeline_ != 0 && timeline > timeline_ && !has_synchronous_standby_) {
        on_lossy_failover(timeline, log, can_rejoin);
    }
    while (!try_raise(session)) {
        if (timeline == timeline_ || count_ == 0) {
            exit_for_replaced_store(log, store_, "it lacks writes that it had confirmed");
        }
        on_lossy_failover(timeline, log, can_rejoin);
        count_ = 0;
    }
    timeline_ = timeline;
    seen_timelines_.insert(timeline);
}

// `to_regclass` would also find nothing if the role had merely lost its right to use the schema.
void DatabaseWatch::require_table(Pipeline& server, Log& log)
{
    LockGuard const guard(lock_);
    server.queue(R"(
        SELECT FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relname = $1::text::name AND quote_ident(nspname) = current_setting('search_path'))",
                 {tables_.sql("janus_processes")});
    if (server.run().back().count() == 0 && count_ != 0) {
        exit_for_replaced_store(log, store_, "its tables were dropped");
    }
}

// Returns false if the counter is missing or has gone back. The commit waits for the disk and for
// a synchronous standby like any other, because the counter must survive whatever the rows survive.
bool DatabaseWatch::try_raise(Session& session)
{
    Pipeline& server = session.server();
    Duration const asked_at = time_since_boot();
    auto const make_status_sql = [&] {
        return fmt::format("SELECT {}, {}", server_time_sql, session.access().synchronous_sql());
    };
    server.queue_cached("status", make_status_sql, {});
    if (count_ == 0) {
        server.queue(tables_.sql(remove_old_counters_sql).c_str());
        server.queue(tables_.sql(add_counter_sql).c_str(), {process_});
    }
    server.queue_cached(tables_.key_of("raise_counter"),
                        [this] { return tables_.sql(raise_counter_sql); }, {process_, count_});
    std::vector<Pipeline::Rows> const results = server.commit();
    if (NodeClock* const clock = clock_) {
        clock->compare(clock_reading_of(results.front().number(0), asked_at));
    }
    if (results.back().count() == 0) {
        return false;
    }
    count_ = results.back().number(0);
    has_synchronous_standby_ =
        results.front().number(1) != 0 && session.waits_for_standby() &&
        server.query(session.access().was_replicated_sql().c_str()).number(0) != 0;
    return true;
}

// There is no orderly shutdown, because the grains and their hooks would write from a lost state.
void DatabaseWatch::on_lossy_failover(std::uint64_t timeline, Log& log, bool can_rejoin)
{
    if (can_rejoin) {
        group_.lossy_timeline = timeline;
        return;
    }
    log.write(LogLevel::error,
              fmt::format("store '{}' has failed over to a standby that may lack the last commits. "
                          "The process ends, so that no grain replies from a lost state. Start it "
                          "again. A synchronous standby prevents this",
                          store_));
    output().flush();
    std::_Exit(1);
}

void DatabaseWatch::queue_removal(Pipeline& server)
{
    LockGuard const guard(lock_);
    if (count_ != 0) {
        // The end of a process must not wait for a standby.
        server.queue("SELECT set_config('synchronous_commit', 'off', true)");
        server.queue(
            tables_.sql("DELETE FROM janus_processes WHERE id = $1 /*+AND bucket = ?*/").c_str(),
            {process_});
    }
}

// A standby can inherit a recovery target with the files of its primary, but a standby has also
// received a part of the log by streaming. A target also stays set after a move to another server;
// see tests/upstream/pg_createsubscriber_leaves_a_recovery_target.sh.
bool is_recovered_to_target(Pipeline& server)
try {
    server.queue(R"(
        SELECT FROM unnest(ARRAY['', '_lsn', '_name', '_time', '_xid']) suffix
        WHERE current_setting('recovery_target' || suffix, true) <> '')");
    if (server.run().back().count() == 0) {
        return false;
    }
    server.queue(
        "SELECT pg_last_wal_replay_lsn() IS NOT NULL AND pg_last_wal_receive_lsn() IS NULL");
    return server.run().back().number(0) != 0;
} catch (PostgresError const& error) {
    if (error.may_have_committed()) { // the connection has failed
        throw;
    }
    return false;
}

} // namespace janus::detail
