// The store in a PostgreSQL server. It runs each batch as one transaction in one session, and opens
// a new session when that one is lost. docs/internals/postgresql.md explains how the parts fit.

#include "postgresql/postgresql_store.hpp"

#include <optional>

#include <fmt/format.h>

#include "postgresql/batch.hpp"
#include "postgresql/connection_url.hpp"
#include "postgresql/database_watch.hpp"
#include "postgresql/locked_rows.hpp"
#include "postgresql/postgresql_members.hpp"
#include "postgresql/postgresql_views.hpp"
#include "postgresql/primary_proof.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/session.hpp"
#include "seams/threads.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

namespace {

// A large batch may keep a slow disk busy for several seconds.
constexpr Duration rows_timeout = seconds(10);
// A process without a session counts as dead and sends no heartbeats, so even an idle store must
// notice a lost session, and replace it quickly.
constexpr Duration session_check_interval = seconds(1);
constexpr Duration reopen_interval = milliseconds(250);
// This leaves a margin below PostgreSQL's 1 GB per value, because appended changes can double the
// size of a state.
constexpr std::size_t max_postgresql_value = std::size_t{256} << 20;

class PostgresqlStore final : public BatchingStore,
                              public StoreViews,
                              public StoreTimelines,
                              public StoreDiagnosis {
public:
    PostgresqlStore(std::string const& url, SchemaChanges changes)
        : BatchingStore(url_without_passwords(url), max_postgresql_value),
          group_(std::make_shared<SessionGroup>(url, changes)), session_(group_, rows_timeout)
    {
        try {
            session_.open();
            if (changes == SchemaChanges::forbidden) {
                require_tables(session_.server());
            }
            if (create_tables(session_.server()) > postgresql_format_with_views) {
                throw PostgresError("it was written by a newer Janus", PostgresError::Kind::refused,
                                    "It was not changed. Build the program with that Janus.");
            }
            encoding_ = session_.server().announced("server_encoding");
            access_at_start_ = session_.access();
            renewed_owner_ = new_owner(session_.server());
            become_owner();
        } catch (PostgresError const& error) {
            PostgresError const explained = session_.close_after(error);
            throw StoreError(fmt::format("cannot use store '{}': {}\n{}", name(), explained.cause(),
                                         explained.hint()));
        }
        start();
        wake_at(time_since_boot() + session_check_interval);
    }

    ~PostgresqlStore() override
    {
        alarm_.stop();
        stop();
        fail_waiting("it was closed while the row was locked");
        // Unlock explicitly, because a successor may start before the server notices the closed
        // connection.
        try {
            if (session_.is_usable()) {
                session_.server().queue("SELECT pg_advisory_unlock_all()");
                session_.server().run();
            }
        } catch (PostgresError const&) { // the lock has ended with the session
        }
    }

    // With SQL_ASCII, the server treats text as bytes.
    void require_utf8() const override
    {
        if (encoding_ != "UTF8" && encoding_ != "SQL_ASCII") {
            throw StoreError(fmt::format(
                "cannot use store '{}': its encoding is {}, but `@index` and `@column` need UTF8\n"
                "Use a database that was created with ENCODING 'UTF8'.",
                name(), encoding_));
        }
    }

    std::vector<StoredType> types(StoreUser const&) override
    {
        std::string const next_type =
            fmt::format("SELECT type, {} FROM janus_grains g WHERE type > $1 AND bytes IS NOT NULL"
                        " ORDER BY type, g.key LIMIT 1",
                        whole_key_sql());
        std::vector<StoredType> found;
        try {
            Session session(group_, rows_timeout);
            session.open();
            for (std::string last;; last = found.back().name) {
                session.server().queue(next_type.c_str(), {last});
                Pipeline::Rows const next = session.server().run()[0];
                if (next.count() == 0) {
                    return found;
                }
                found.push_back({std::string(next.bytes(0)), {std::string(next.bytes(1))}});
            }
        } catch (PostgresError const&) {
            return found; // the first grain to be loaded will report the error
        }
    }

    std::vector<std::string> find_lock_holders() override
    try {
        Session session(group_, rows_timeout);
        session.open();
        if (!session.access().sees_locks) {
            return {};
        }
        return describe_lasting_holders(session.server());
    } catch (PostgresError const& error) {
        throw StoreError(log_line_for(group_->finder.url(), error));
    }

    StoreFeatures features() override
    {
        return {.views = this, .timelines = this, .diagnosis = this, .purging = this};
    }
    void prepare_purging() override { purge_schema_.begin_upgrade(); }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        if (!needs_proof() || !std::holds_alternative<SelectPage>(request.operation)) {
            return views_.submit(request, std::move(done));
        }
        // The listing carries the proof, and concurrent queries share its commit.
        list({}, 1, [this, request, done = std::move(done)](ListResult const& proof) {
            if (proof.status == StoreStatus::done) {
                views_.submit(request, done);
            } else {
                done({.failure = proof.failure});
            }
        });
    }
    std::uint64_t owner() const override { return renewed_owner_; }
    void renew_owner() override { renewed_owner_ = next_owner(renewed_owner_); }
    void stay_on(std::uint64_t timeline) override { wanted_timeline_ = timeline; }
    void set_log(Log& log) override
    {
        group_->log = &log;
        for (std::string const& line : access_at_start_.warnings()) {
            group_->warn(line);
        }
    }
    void read_from_snapshot() override { wants_snapshot_ = true; }
    void exit_when_replaced(Log& log) override { watch_log_ = &log; }
    std::unique_ptr<MemberTable> open_members() override { return open_postgresql_members(group_); }

private:
    // Tells whether a transaction is likely to meet a lock, and should therefore not wait for it.
    enum class Locks : std::uint8_t { unexpected, expected };

    // A tool has no watch, and a member of a cluster stays on a timeline.
    bool needs_proof() const
    {
        return proof_.is_possible() && watch_log_ != nullptr && wanted_timeline_ == 0;
    }

    void run(Requests requests) override
    {
        if (wants_snapshot_) {
            return run_in_snapshot(requests);
        }
        if (!session_.is_usable() || owner_ != renewed_owner_) {
            reopen_session();
        }
        if (Log* const log = watch_log_; log != nullptr && !watch_) {
            watch_.emplace(session_, *log, name());
        }
        if (watch_ && session_.is_open() && watch_->is_check_due()) {
            check_database();
        }
        if (auto const due = locked_.next_retry(); due && time_since_boot() >= *due) {
            retry_waiting();
        }
        execute(requests, Locks::unexpected);
        if (!session_.is_usable()) {
            wake_at(time_since_boot() + reopen_interval);
        } else if (auto const due = locked_.next_retry()) {
            wake_at(*due);
        }
    }

    // The snapshot is a transaction that stays open until the store is closed. Any error ends it,
    // so the session is then not opened again.
    void run_in_snapshot(Requests requests)
    {
        if (!session_.is_open()) {
            return fail(requests, {session_failure_}, false);
        }
        try {
            if (!std::exchange(has_begun_snapshot_, true)) {
                session_.server().queue("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
                session_.server().run();
            }
            StoredKeys keys;
            keys.look_up(session_.server(), requests);
            Batch(session_.server(), owner_, keys).run(requests);
        } catch (PostgresError const& error) {
            close_session(error);
            fail(requests, {session_failure_}, false);
        }
    }

    // The waiting requests fail, because they were meant for the former server or owner number.
    void reopen_session()
    {
        fail_waiting("the session ended while the row was locked");
        try {
            session_.open();
            become_owner();
            if (watch_) {
                watch_->check(owner_, wanted_timeline_ != 0);
            }
            wait_for_standbys(session_.server(), owner_);
            group_->set_rows_failure({});
        } catch (PostgresError const& error) {
            close_session(error);
            group_->set_rows_failure(session_failure_);
        }
    }

    // Returns whether a batch that has failed at its guard should run again.
    bool check_database()
    try {
        if (wanted_timeline_ == 0) {
            proof_.check_standbys(session_);
        }
        return watch_->check(owner_, wanted_timeline_ != 0);
    } catch (PostgresError const& error) {
        if (error.kind() != PostgresError::Kind::locked) {
            close_session(error);
        }
        return true;
    }

    void become_owner()
    {
        owner_ = renewed_owner_;
        session_.queue_takeover(owner_);
        prepare_statements(session_.server());
        DatabaseWatch::prepare(session_.server());
        session_.server().run();
        purge_schema_.check(session_.server());
        proof_.check_standbys(session_);
        group_->rows_wait_for_standby = session_.waits_for_standby();
    }

    void close_session(PostgresError const& error)
    {
        session_failure_ = log_line_for(group_->finder.url(), session_.close_after(error));
    }

    // Gives each request its result, or leaves it with `locked_`.
    void execute(Requests requests, Locks locks)
    {
        requests = locked_.hold_followers(requests);
        if (requests.empty()) {
            return;
        }
        if (!session_.is_open()) {
            return fail(requests, {session_failure_}, false);
        }
        if (std::uint64_t const wanted = wanted_timeline_;
            wanted != 0 && wanted != session_.timeline()) {
            return fail(requests, {fmt::format("store '{}': a standby has taken over.", name())},
                        false);
        }
        StoredKeys keys;
        try {
            keys.look_up(session_.server(), requests);
            Batch batch(session_.server(), owner_, keys, purge_schema_.level());
            if (locks == Locks::expected) {
                batch.expect_locks();
            }
            if (watch_) {
                watch_->queue_guard();
                batch.skip_result();
            }
            if (needs_proof() && PrimaryProof::is_wanted_by(requests)) {
                PrimaryProof::queue(session_.server());
                batch.skip_result();
            }
            batch.run(requests);
            if (watch_) {
                watch_->note(requests);
            }
        } catch (PostgresError const& error) {
            if (error.ends_session()) {
                if (watch_) {
                    watch_->note_in_doubt(requests);
                }
                close_session(error);
                fail(requests, {session_failure_}, error.may_have_committed());
            } else if (error.kind() == PostgresError::Kind::locked) {
                execute_around_locks(requests, keys, locks);
            } else if (watch_ && DatabaseWatch::may_be_from_guard(error) && check_database()) {
                execute(requests, locks);
            } else if (requests.size() > 1) {
                execute_halves(requests, locks);
            } else {
                bool const is_permanent = error.kind() == PostgresError::Kind::bad_row;
                fail(requests, {log_line_for(group_->finder.url(), error), is_permanent}, false);
            }
        }
    }

    void execute_around_locks(Requests requests, StoredKeys const& keys, Locks locks)
    {
        Requests others;
        try {
            others = locked_.hold_locked(session_.server(), keys, requests);
        } catch (PostgresError const& error) {
            close_session(error);
            return fail(requests, {session_failure_}, false);
        }
        if (others.size() < requests.size()) {
            execute(others, locks);
        } else {
            execute_halves(requests, Locks::expected);
        }
    }

    // Narrows an error down to the requests that cause it.
    void execute_halves(Requests requests, Locks locks)
    {
        execute(requests.first(requests.size() / 2), locks);
        execute(requests.subspan(requests.size() / 2), locks);
    }

    void retry_waiting()
    {
        std::vector<Request> waiting = locked_.take_all();
        for (Requests left = waiting; !left.empty();) {
            Requests const batch = left.first(std::min(left.size(), max_batch));
            left = left.subspan(batch.size());
            execute(batch, Locks::expected);
            report(batch);
        }
        try {
            if (locked_.next_retry() && session_.is_usable() && !session_.end_stalled_sessions()) {
                locked_.back_off();
            }
        } catch (PostgresError const& error) {
            close_session(error);
        }
    }

    void fail_waiting(std::string_view cause)
    {
        std::vector<Request> waiting = locked_.take_all();
        fail(waiting, {fmt::format("store '{}': {}.", name(), cause)}, false);
        report(waiting);
    }

    void wake_at(Duration instant) { alarm_.set(instant.millis() + 1); }

    // Makes `run` run. The request only reads, because a tool may lack the permission to write.
    void on_alarm()
    {
        read({},
             [this](LoadResult const&) { wake_at(time_since_boot() + session_check_interval); });
    }

    std::shared_ptr<SessionGroup> const group_;
    Session session_;
    ServerAccess access_at_start_;
    std::string encoding_;        // the encoding of the database, such as UTF8
    std::string session_failure_; // why the session was closed
    std::uint64_t owner_ = 0;     // the owner number that the session holds
    std::atomic<std::uint64_t> renewed_owner_{0};
    std::atomic<std::uint64_t> wanted_timeline_{0};
    std::atomic<bool> wants_snapshot_{false};
    bool has_begun_snapshot_ = false;
    std::atomic<Log*> watch_log_{nullptr}; // makes the store's thread create `watch_`
    std::optional<DatabaseWatch> watch_;
    PrimaryProof proof_;
    LockedRows locked_;
    SharedSession view_session_{group_};
    ViewThreads views_{
        [this] { return make_postgresql_views(group_, view_session_, wanted_timeline_); }};
    PurgeSchema purge_schema_{group_};
    AlarmThread alarm_{[] { return time_since_boot().nanoseconds(); }, [this] { on_alarm(); }};
};

} // namespace

std::unique_ptr<Store> open_postgresql_for_reading(std::string const& url)
{
    return std::make_unique<PostgresqlStore>(url, SchemaChanges::forbidden);
}

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_postgresql_store(std::string const& url)
{
    return std::make_unique<detail::PostgresqlStore>(url, detail::SchemaChanges::allowed);
}
