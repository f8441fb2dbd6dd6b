#include "postgresql/connection/session.hpp"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "postgresql/connection/connection_url.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr std::array session_settings{
    // A healthy client holds a lock only for the duration of one commit.
    "SET lock_timeout = '50ms'",
    // A role's own defaults must neither hide a warning nor change what a statement sees.
    "SET client_min_messages = warning", "SET default_transaction_isolation = 'read committed'",
    // These force index lookups, because plans are cached and the tables may be empty now.
    "SET enable_seqscan = off", "SET enable_hashjoin = off", "SET enable_mergejoin = off",
    "SET enable_material = off", "SET plan_cache_mode = force_generic_plan", "SET jit = off",
    // These free the grains of a dead machine within half a minute instead of two hours.
    "SET tcp_keepalives_idle = 10", "SET tcp_keepalives_interval = 5",
    "SET tcp_keepalives_count = 3", "SET tcp_user_timeout = 25000"};

} // namespace

void SessionGroup::set_rows_failure(std::string failure)
{
    LockGuard const guard(lock_);
    rows_failure_ = std::move(failure);
}

std::string SessionGroup::rows_failure()
{
    LockGuard const guard(lock_);
    return rows_failure_;
}

void SessionGroup::warn(std::string const& line) const
{
    if (Log* const target = log) {
        target->write(LogLevel::warning,
                      fmt::format("store '{}': {}", url_without_passwords(finder.url()), line));
    }
}

void Session::open()
{
    primary_.reset();
    primary_ = group_->finder.find({max_silence_, [this] { return is_superseded(); }});
    // A value that the session has set itself is not changed when the server reloads its settings.
    server().queue(
        "SELECT set_config('synchronous_commit', current_setting('synchronous_commit'), false)");
    for (char const* const setting : session_settings) {
        server().queue(setting);
    }
    // The server must not convert text, whatever the environment or the role asks for.
    if (server().announced("client_encoding") != server().announced("server_encoding")) {
        server().queue(
            "SELECT set_config('client_encoding', current_setting('server_encoding'), false)");
    }
    LockHolders::queue_janus_mark(server());
    std::string const synchronous_commit(server().run()[0].bytes(0));
    if (synchronous_commit == "off") {
        throw PostgresError("with synchronous_commit = off it loses acknowledged writes",
                            PostgresError::Kind::refused,
                            "Set it to on, for the server or for this user.");
    }
    waits_for_standby_ = synchronous_commit != "local";
    if (!group_->search_path) {
        group_->search_path.emplace(server()).require_unambiguous("janus_format");
    }
    group_->search_path->queue_restriction(server());
    server().run();
    access_ = ServerAccess::probe(server(), primary_->is_timeline_known);
    if (group_->has_buckets) {
        plan_for_buckets();
    }
}

void Session::take_over(Session& other)
{
    primary_ = std::exchange(other.primary_, std::nullopt);
    waits_for_standby_ = other.waits_for_standby_;
    access_ = other.access_;
    server().set_limits({max_silence_, [this] { return is_superseded(); }});
}

// Citus refuses generic plans for most statements. It forwards a write to its own server, on
// another connection, unless it may execute it locally. The last two settings keep the defaults of
// a role from changing the tables that the store creates.
void Session::plan_for_buckets()
{
    server().queue("SET plan_cache_mode = force_custom_plan");
    server().queue("SET enable_bitmapscan = off"); // it would read all due rows for one page
    server().queue("SET citus.enable_local_execution = on");
    server().queue("SET citus.propagate_set_commands = 'local'");
    server().queue("SET citus.shard_replication_factor = 1");
    server().queue("SET citus.use_citus_managed_tables = off");
    server().run();
    if (group_->coordinator_proof) {
        group_->coordinator_proof->require(server(), group_->finder.url());
    }
}

// The former session may linger, because a server does not notice that the client of a waiting
// statement has gone. It needs some time to end, so this transaction waits longer for locks.
void Session::queue_termination(std::uint64_t number)
{
    server().queue("SELECT set_config('lock_timeout', '2s', true)");
    if (access_.can_end_sessions) {
        server().queue(R"(
            SELECT pg_terminate_backend(pid) FROM pg_locks
            WHERE locktype = 'advisory' AND mode = 'ExclusiveLock' AND objsubid = 1
                AND (classid::bigint << 32 | objid::bigint) = $1)",
                       {number});
    }
}

void Session::queue_takeover(std::uint64_t number)
{
    queue_termination(number);
    server().queue("SELECT pg_advisory_lock($1)", {number});
}

void Session::queue_eviction(std::uint64_t number)
{
    queue_termination(number);
    server().queue("SELECT pg_advisory_xact_lock_shared($1)", {number});
}

PostgresError Session::close_after(PostgresError const& error)
{
    using Kind = PostgresError::Kind;
    if (primary_ && (error.kind() == Kind::read_only || error.kind() == Kind::timed_out)) {
        group_->finder.avoid(primary_->endpoint);
    }
    std::vector<std::string> holders;
    try {
        if (primary_ && access_.sees_locks && error.kind() == Kind::locked) {
            end_stalled_sessions();
            for (LockHolder const& holder : LockHolders().observe(server())) {
                holders.push_back(holder.description);
            }
        }
    } catch (PostgresError const&) { // the original error is the one to report
    }
    primary_.reset();
    return holders.empty() ? error
                           : PostgresError(fmt::format("its tables are locked by {}",
                                                       fmt::join(holders, " or ")),
                                           Kind::locked);
}

Pipeline& Session::server()
{
    JANUS_ASSERT(primary_.has_value());
    return *primary_->connection;
}

bool Session::has_synchronous_standby()
{
    server().queue(fmt::format("SELECT {}", is_synchronous_sql).c_str());
    return server().run().back().number(0) != 0 && waits_for_standby_;
}

bool Session::shows_standby()
{
    if (!access_.sees_standbys) {
        return false;
    }
    server().queue(fmt::format("SELECT {}", has_standby_sql).c_str());
    return server().run().back().number(0) != 0;
}

bool Session::end_stalled_sessions()
{
    if (!access_.sees_locks) {
        return false;
    }
    bool has_ended_any = false;
    for (LockHolder const& holder : lock_holders_.observe(server())) {
        if (holder.is_lasting && holder.is_stalled_node && access_.can_end_sessions) {
            terminate_session(server(), holder);
            has_ended_any = true;
            group_->warn(
                fmt::format("terminated {}, because its node has stalled while it holds locks",
                            holder.description));
        } else if (holder.is_newly_lasting) {
            group_->warn(advice_on(holder));
        }
    }
    return has_ended_any;
}

bool Session::is_superseded() const
{
    return primary_ && group_->finder.is_superseded(*primary_);
}

void queue_minimal_lock_timeout(Pipeline& server)
{
    server.queue("SELECT set_config('lock_timeout', '1ms', true)");
}

} // namespace janus::detail
