// LockedRows, and the work of a lane for each batch: it maintains the session, runs the
// transaction, and after an error narrows the batch down to the requests that must wait or fail.
#include "postgresql/lanes/lane.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "postgresql/schema.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- locked rows

namespace {

// The first retry comes early, because most locks belong to a commit that is merely slow.
constexpr Duration first_lock_retry = milliseconds(100);
constexpr Duration lock_retry_interval = seconds(1);

// Returns those of the `writers` whose rows are locked. The UPDATE and the DELETE change nothing,
// but time out if a whole table is locked, in which case all writers must wait.
std::vector<BatchingStore::Request*> find_blocked(
    Pipeline& server, Tables tables, StoredKeys const& keys,
    std::vector<BatchingStore::Request*> const& writers)
try {
    KeyArrays const rows(keys, writers);
    queue_minimal_lock_timeout(server);
    for (char const* const write :
         {"UPDATE janus_grains SET owner = owner", "DELETE FROM janus_changes"}) {
        server.queue(
            tables.sql(std::string(write) + " WHERE type = '' AND key = '' /*+AND bucket = ?*/")
                .c_str());
    }
    std::string const sql = tables.sql(R"(
        SELECT place FROM unnest($1::text[], $2::bytea[]) WITH ORDINALITY r(type, key, place)
        WHERE (SELECT true FROM janus_grains g WHERE g.type = r.type AND g.key = r.key
               /*+AND g.bucket = ?*/)
            AND (SELECT true FROM janus_grains g WHERE g.type = r.type AND g.key = r.key
                 /*+AND g.bucket = ?*/ FOR UPDATE SKIP LOCKED) IS NULL)");
    Pipeline::Rows const found = server.query(sql.c_str(), {rows.types, rows.keys});
    std::vector<BatchingStore::Request*> blocked;
    for (int row = 0; row < found.count(); ++row) {
        blocked.push_back(writers[found.number(0, row) - 1]);
    }
    return blocked;
} catch (PostgresError const& error) {
    if (error.kind() != PostgresError::Kind::locked) {
        throw;
    }
    return writers;
}

} // namespace

LockedRows::Requests LockedRows::hold_if(Requests requests, auto is_held)
{
    std::size_t kept = 0;
    for (Request& request : requests) {
        Request taken = std::exchange(request, Request{request.call, {}});
        if (is_held(taken)) {
            waiting_.push_back(std::move(taken));
        } else {
            requests[kept++] = std::move(taken);
        }
    }
    return requests.first(kept);
}

LockedRows::Requests LockedRows::hold_locked(Pipeline& server, Tables tables,
                                             StoredKeys const& keys, Requests requests)
{
    std::vector<Request*> writers;
    for (Request& request : requests) {
        if (!request.only_reads()) {
            writers.push_back(&request);
        }
    }
    // Only a lock on a whole table can block a batch that does not write.
    if (writers.empty() || requests.size() == 1) {
        hold_all(requests);
        return {};
    }
    for (Request const* const blocked : find_blocked(server, tables, keys, writers)) {
        keys_.insert(blocked->write.key);
    }
    Requests const others = hold_followers(requests);
    if (others.size() < requests.size()) {
        retry_soon();
    }
    return others;
}

void LockedRows::hold_all(Requests requests)
{
    for (Request const& request : requests) {
        keys_.insert(request.write.key);
    }
    hold_if(requests, [](Request const&) { return true; });
    retry_soon();
}

void LockedRows::retry_soon()
{
    Duration const soon = time_since_boot() + first_lock_retry;
    next_retry_ = std::min(next_retry_.value_or(soon), soon);
}

LockedRows::Requests LockedRows::hold_followers(Requests requests)
{
    if (keys_.empty()) {
        return requests;
    }
    return hold_if(requests, [this](Request const& request) {
        return !request.listed && keys_.contains(request.write.key);
    });
}

std::vector<LockedRows::Request> LockedRows::take_all()
{
    keys_.clear();
    next_retry_.reset();
    return std::exchange(waiting_, {});
}

void LockedRows::back_off()
{
    JANUS_ASSERT(!waiting_.empty());
    next_retry_ = time_since_boot() + lock_retry_interval;
}

// -- the lane

namespace {

// A process without a session counts as dead and sends no heartbeats, so even an idle store must
// notice a lost session, and replace it quickly.
constexpr Duration session_check_interval = seconds(1);
constexpr Duration reopen_interval = milliseconds(250);
// A refusal is much faster than this, and `connect_timeout` cannot be shorter.
constexpr Duration slow_attempt = seconds(1);

StoredKeys look_up_keys(Pipeline& server, BatchingStore::Requests requests)
{
    StoredKeys keys;
    keys.look_up(server, requests);
    return keys;
}

bool is_ping(BatchingStore::Request const& request)
{
    return request.call == BatchingStore::Call::ping;
}

// Moves the requests whose type differs from that of the first one to the end, and returns them.
// All listings count as one further type.
BatchingStore::Requests split_off_other_types(BatchingStore::Requests requests)
{
    std::string const type = requests[0].write.key.type;
    bool const is_listing = requests[0].listed != nullptr;
    return std::ranges::stable_partition(requests, [&](BatchingStore::Request const& request) {
        return request.listed ? is_listing : !is_listing && request.write.key.type == type;
    });
}

// Returns whether a unique index on exposed fields has refused a write.
bool is_duplicate_value(PostgresError const& error)
{
    constexpr std::string_view unique_violation = "23505";
    return error.sqlstate() == unique_violation && !error.constraint().empty() &&
           !error.constraint().ends_with("_pkey");
}

// Returns whether a row is the cause of `error`, by testing that the server accepts other writes.
// No code proves that by itself: a server that refuses all writes to avoid wraparound uses the code
// for a value that is too large. The probe needs no table, so no damaged page can fail it. Throws
// an error that ends the session.
bool probe_for_fault_of_row(Pipeline& server, PostgresError const& error)
try {
    if (error.kind() != PostgresError::Kind::bad_row) {
        return false;
    }
    server.queue("SELECT CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END");
    server.run();
    return true;
} catch (PostgresError const& refusal) {
    if (refusal.ends_session()) {
        throw;
    }
    return false;
}

} // namespace

void RowServer::add_session_in_doubt(std::uint64_t number)
{
    LockGuard const guard(lock_);
    in_doubt_.insert(number);
}

void RowServer::remove_sessions_in_doubt(std::set<std::uint64_t> const& numbers)
{
    LockGuard const guard(lock_);
    std::erase_if(in_doubt_, [&](std::uint64_t number) { return numbers.contains(number); });
}

std::set<std::uint64_t> RowServer::sessions_in_doubt()
{
    LockGuard const guard(lock_);
    return in_doubt_;
}

Lane::Lane(LaneContext& context, std::shared_ptr<RowServer> server, BatchQueue::Order order)
    : context_(context), server_(std::move(server)), session_(server_->group, rows_timeout),
      queue_([this](Requests requests) { run(requests); }, order)
{}

void Lane::ping(Store::Listed done)
{
    add({.call = BatchingStore::Call::ping, .write = {}, .listed = std::move(done)});
}

void Lane::retry_now()
{
    wants_retry_ = true;
    ping();
}

void Lane::stop()
{
    alarm_.stop();
    queue_.stop();
}

bool Lane::drain()
{
    return queue_.run_queued() || fail_waiting("it was closed while the row was locked");
}

// The queue calls this for each batch.
void Lane::run(Requests requests)
{
    has_reached_server_ = false;
    maintain_session();
    bool const wants_retry = wants_retry_.exchange(false);
    if (auto const due = locked_.next_retry(); due && (wants_retry || time_since_boot() >= *due)) {
        retry_waiting();
    }
    execute(requests, Locks::unexpected);
    if (auto const due = locked_.next_retry()) {
        wake_at(*due);
    }
    if (session_.is_usable()) {
        wake_at(next_check_);
    } else if (update_demand()) {
        wake_at(time_since_boot() + reopen_interval);
    }
    report(requests);
}

void Lane::maintain_session()
try {
    if (!update_demand()) {
        return session_.close();
    }
    if (!session_.is_usable() || owner_ != context_.owner) {
        return reopen_session();
    }
    if (Duration const now = time_since_boot(); now >= next_check_) {
        next_check_ = now + session_check_interval;
        session_.server().read_while_idle();
        check_periodically();
    } else if (!is_watched_) {
        // A restore may hold a lock on the counter, and the requests that wait for the same restore
        // must not run before the next check.
        check_watch();
    }
} catch (PostgresError const& error) {
    if (error.ends_session()) {
        close_session(error);
    }
}

// The waiting requests fail, because they were meant for the former server or owner number. After
// an attempt that has timed out, the queued batches fail together instead of each making its own.
void Lane::reopen_session()
{
    Duration const start = time_since_boot();
    if (start < next_attempt_) {
        return;
    }
    fail_waiting("the session ended while the row was locked");
    if (std::exchange(may_have_written_, false)) {
        server_->add_session_in_doubt(session_number_);
    }
    try {
        session_.open();
        begin_session();
        settle_doubts(); // a former session may still have the counter locked
        check_watch();
    } catch (PostgresError const& error) {
        close_session(error);
        if (Duration const now = time_since_boot(); now - start >= slow_attempt) {
            next_attempt_ = now + reopen_interval;
        }
    }
    on_reopened();
}

void Lane::begin_session()
{
    owner_ = context_.owner;
    types_ = {};
    session_number_ = new_owner(session_.server());
    session_.server().queue("SELECT pg_advisory_lock($1)", {session_number_});
    session_.server().run();
    next_check_ = time_since_boot() + session_check_interval;
    on_opened();
}

bool Lane::provide_table(std::string const& type, bool is_needed)
{
    bool const exists = find_type_table(session_.server(), type);
    if (!exists && is_needed) {
        create_type_table(session_.server(), type);
    }
    return exists || is_needed;
}

// A writer has created them when it opened the store, which may happen while a reader has it open.
void Lane::find_entry_tables(Requests requests)
{
    auto const needs_them = [](Request const& request) { return request.table || request.purge; };
    types_.has_entry_tables =
        types_.has_entry_tables || server_->group->schema_changes == SchemaChanges::allowed ||
        (std::ranges::any_of(requests, needs_them) && has_entry_tables(session_.server()));
}

// Returns the requests that can run now. An error delays or fails only the requests of its type.
Lane::Requests Lane::provide_tables(Requests requests)
{
    bool const may_create = server_->group->schema_changes == SchemaChanges::allowed;
    for (auto const& unknown : types_.find_unknown(tables_of(requests[0]), requests)) {
        std::string const& type = unknown.first;
        try {
            if (provide_table(type, unknown.second && may_create)) {
                types_.add(type);
            }
        } catch (PostgresError const& error) {
            using Kind = PostgresError::Kind;
            if (error.may_have_committed() || error.kind() == Kind::read_only) {
                close_session(error);
                break;
            }
            bool is_permanent = false;
            try {
                is_permanent = probe_for_fault_of_row(session_.server(), error);
            } catch (PostgresError const& loss) {
                close_session(loss);
                break;
            }
            Requests const affected =
                std::ranges::stable_partition(requests, [&](Request const& request) {
                    return request.listed || request.write.key.type != type;
                });
            requests = requests.first(requests.size() - affected.size());
            if (error.kind() == Kind::locked) {
                locked_.hold_all(affected);
            } else {
                ++server_->interruptions;
                std::string const line = log_line_for(server_->group->finder.url(), error);
                BatchingStore::fail(affected, {line, is_permanent}, /*is_outcome_unknown=*/false);
            }
        }
    }
    return requests;
}

void Lane::close_session(PostgresError const& error)
{
    ++server_->interruptions;
    if (std::exchange(may_have_written_, false)) {
        server_->add_session_in_doubt(session_number_);
    }
    session_failure_ =
        log_line_for(server_->group->finder.url(), explain(session_.close_after(error)));
    on_closed();
}

void Lane::check_watch()
{
    Log* const log = context_.watch_log;
    if (log == nullptr) {
        return;
    }
    is_watched_ = false;
    may_have_written_ = true;
    // The cluster does not follow the timelines of the servers of Citus.
    bool const can_rejoin = context_.wanted_timeline != 0 && !server_->group->has_buckets;
    server_->watch.check(session_, own_tables(), *log, can_rejoin);
    is_watched_ = has_reached_server_ = true;
}

// A commit whose session has ended while it waited for the standbys is visible, although a failover
// would lose it. Its grain may ask about it on any lane.
// See tests/upstream/postgresql_shows_a_commit_that_no_standby_has.sh.
void Lane::settle_doubts()
{
    std::set<std::uint64_t> const numbers = server_->sessions_in_doubt();
    if (numbers.empty()) {
        return;
    }
    for (std::uint64_t const number : numbers) {
        session_.queue_eviction(number);
    }
    session_.server().run();
    wait_for_standbys();
    server_->remove_sessions_in_doubt(numbers);
}

void Lane::wait_for_standbys()
{
    queue_empty_write(own_tables());
    session_.server().commit();
}

void Lane::queue_empty_write(Tables tables)
{
    for (char const* const statement :
         {"INSERT INTO janus_changes (type, key, etag, bytes/*+, bucket*/)"
          " VALUES ('', int8send($1), 0, ''/*+, ?*/)",
          "DELETE FROM janus_changes WHERE type = '' AND key = int8send($1) /*+AND bucket = ?*/"}) {
        session_.server().queue(tables.sql(statement).c_str(), {session_number_});
    }
}

Lane::Requests Lane::admit(Requests requests)
{
    if (std::uint64_t const wanted = context_.wanted_timeline;
        wanted != 0 && session_.is_open() && wanted != session_.timeline()) {
        BatchingStore::fail(
            requests, {fmt::format("store '{}': a standby has taken over.", context_.store.name())},
            /*is_outcome_unknown=*/false);
        return {};
    }
    // A row must not be claimed for a new owner number, which may have yet to join its cluster.
    auto const is_current = [this](Request const& one) {
        return !one.write.claim || one.write.claim->to == owner_;
    };
    if (std::ranges::all_of(requests, is_current)) {
        return requests;
    }
    Requests const outdated = std::ranges::stable_partition(requests, is_current);
    BatchingStore::fail(outdated, session_failure(), /*is_outcome_unknown=*/false);
    return requests.first(requests.size() - outdated.size());
}

void Lane::execute(Requests requests, Locks locks)
{
    requests = admit(locked_.hold_followers(requests));
    if (requests.empty()) {
        return;
    }
    try {
        if (session_.is_open()) {
            settle_doubts();
            find_entry_tables(requests);
            requests = provide_tables(requests);
        }
    } catch (PostgresError const& error) {
        close_session(error);
    }
    if (!session_.is_open() || requests.empty()) {
        return BatchingStore::fail(requests, session_failure(), /*is_outcome_unknown=*/false);
    }
    // A transaction of pings would only repeat the check that the watch has just made.
    if (has_reached_server_ && std::ranges::all_of(requests, &is_ping)) {
        std::ranges::for_each(requests,
                              [](Request& ping) { ping.list_result = {StoreStatus::done}; });
        return;
    }
    bool is_in_doubt = false;
    try {
        StoredKeys keys;
        try {
            keys = look_up_keys(session_.server(), requests);
            may_have_written_ |= !std::ranges::all_of(requests, &Request::only_reads);
            run_transaction(requests, keys, locks);
        } catch (PostgresError const& error) {
            // A privilege may be missing for only one of the types in the batch.
            constexpr std::string_view insufficient_privilege = "42501";
            if (error.ends_session() && error.sqlstate() != insufficient_privilege) {
                is_in_doubt = error.may_have_committed();
                throw;
            }
            recover(requests, keys, error, locks);
        }
    } catch (PostgresError const& error) {
        close_session(error);
        BatchingStore::fail(requests, session_failure(), is_in_doubt);
    }
}

void Lane::for_each_group(Requests requests, std::function<void(Tables, Requests)> const& visit)
{
    while (!requests.empty()) {
        Tables const tables = tables_of(requests[0]);
        std::size_t count = tables.has_buckets() ? 1 : requests.size();
        while (count < requests.size() && requests[count].route == requests[0].route) {
            ++count;
        }
        visit(tables, requests.first(count));
        requests = requests.subspan(count);
    }
}

Batch Lane::begin_batch(Requests requests, StoredKeys const& keys, Locks locks, char const* first)
{
    Batch batch(session_.server(), owner_, keys, types_);
    batch.report_deletions_to(context_.deleted_logical_time);
    if (first != nullptr) {
        session_.server().queue(first);
        batch.skip_result();
    }
    if (locks == Locks::expected) {
        batch.expect_locks();
    }
    auto const takes_grain = [this](Request const& one) {
        return context_.store.takes_grain(one) && !one.is_deferred; // its read has the guard
    };
    if (context_.watch_log != nullptr && std::ranges::any_of(requests, takes_grain)) {
        queue_restore_guard(session_.server());
        batch.skip_result();
    }
    return batch;
}

void Lane::run_transaction(Requests requests, StoredKeys const& keys, Locks locks)
{
    Batch batch = begin_batch(requests, keys, locks);
    batch.add(tables_of(requests[0]), requests);
    batch.run();
}

void Lane::recover(Requests requests, StoredKeys const& keys, PostgresError const& error,
                   Locks locks)
{
    if (error.kind() == PostgresError::Kind::locked) {
        // The lock may cover the whole table of one type, so the types are separated first.
        if (Requests const rest = split_off_other_types(requests); !rest.empty()) {
            execute(requests.first(requests.size() - rest.size()), Locks::expected);
            return execute(rest, Locks::expected);
        }
        Tables const tables = types_.narrow(tables_of(requests[0]), requests[0].write.key.type);
        Requests const others = locked_.hold_locked(session_.server(), tables, keys, requests);
        if (others.size() < requests.size()) {
            return execute(others, locks);
        }
        return execute_halves(requests, Locks::expected);
    }
    if (is_from_restore_guard(error)) {
        Requests const others = std::ranges::stable_partition(
            requests, [this](Request& one) { return context_.store.try_refuse_activation(one); });
        if (others.size() < requests.size()) {
            return execute(others, locks);
        }
    }
    if (requests.size() > 1) {
        return execute_halves(requests, locks);
    }
    if (Request& request = requests[0]; request.write.guests && is_conflict_in_group(error)) {
        request.commit_result = {StoreStatus::conflict, request.write.expect_etag};
        return;
    }
    if (requests[0].call == BatchingStore::Call::commit && is_duplicate_value(error)) {
        requests[0].commit_result = refused_as_duplicate(context_.store.name(), error.constraint());
        return;
    }
    bool const is_permanent = probe_for_fault_of_row(session_.server(), error);
    // An outage may have ended just before the probe, so the request must fail once more.
    if (is_permanent && !std::exchange(requests[0].has_been_refused, true)) {
        return execute(requests, locks);
    }
    ++server_->interruptions;
    BatchingStore::fail(requests, {log_line_for(server_->group->finder.url(), error), is_permanent},
                        /*is_outcome_unknown=*/false);
}

// Narrows an error down to the requests that cause it.
void Lane::execute_halves(Requests requests, Locks locks)
{
    execute(requests.first(requests.size() / 2), locks);
    execute(requests.subspan(requests.size() / 2), locks);
}

void Lane::retry_waiting()
{
    std::vector<Request> waiting = locked_.take_all();
    for (Requests left = waiting; !left.empty();) {
        Requests const batch = BatchQueue::first_batch(left);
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

bool Lane::fail_waiting(std::string_view cause)
{
    std::vector<Request> waiting = locked_.take_all();
    BatchingStore::fail(waiting, {fmt::format("store '{}': {}.", context_.store.name(), cause)},
                        /*is_outcome_unknown=*/false);
    report(waiting);
    return !waiting.empty();
}

void Lane::report(Requests requests)
{
    context_.router->finish(requests);
    context_.store.report(requests);
}

} // namespace janus::detail
