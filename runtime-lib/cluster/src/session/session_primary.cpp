#include "session/session_primary.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "activation/grain_types.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_gate.hpp"
#include "message/observation/simulation_observer.hpp"
#include "peer/cluster_bugs.hpp"
#include "session/sessions.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// A claim that the store has failed is not repeated, but the takeover begins again after this time.
constexpr Duration failed_claim_delay = milliseconds(50);

// A node keeps its copies when it is evicted, and usually rejoins within this time.
constexpr Duration rejoin_time = seconds(10);
// A node that has given up its id is known to run. This covers one attempt to join that fails.
constexpr Duration announced_rejoin_time = seconds(30);

// A lease that has lapsed wakes no session when it returns.
constexpr Duration lease_check_interval = milliseconds(50);
// A takeover fails if another node has claimed the row meanwhile, or if the store refuses the row.
constexpr Duration takeover_retry_delay = milliseconds(50);
// The next host of a migrating grain usually takes the session within this time, so that a draining
// node need not hand it over.
constexpr Duration handover_delay = milliseconds(300);

} // namespace

StoreKey SessionRow::store_key(SessionKey key)
{
    return {std::string(session_row_type), std::move(key)};
}

// Calls `request(store, done)` until its result is not a transient failure.
template <class Result, class Request>
PolledTask<Result> SessionRow::call_with_retries(Request request)
{
    for (RetryBackoff backoff = store_backoff;;) {
        Completion<Result> calling(context_.notifier(key_));
        request(context_.placement.host.store(), calling.callback());
        Result result = co_await calling;
        // A conflict is not an error, because any member may take a session's row over.
        if (result.status == StoreStatus::done || result.status == StoreStatus::conflict) {
            co_return result;
        }
        context_.runtime().get<GrainMetrics>().store_errors.increment("session");
        if (!is_transient(result)) {
            context_.placement.host.outage().report_permanent("a session", result.failure);
            co_return result;
        }
        Countdown const pause = context_.countdown(key_, backoff.next(context_.runtime().random()));
        co_await until_end_of(pause);
    }
}

void SessionRow::remember(StoreRow const& row)
{
    owner_ = row.owner;
    epoch_ = row.epoch;
    etag_ = row.etag;
    location_ = CopyLocation::in(row);
}

PolledTask<bool> SessionRow::read()
{
    auto const request = [this](Store& store, auto done) { store.read(store_key(key_), done); };
    PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
    LoadResult const result = co_await reading;
    if (result.status == StoreStatus::done) {
        remember(result.row);
    }
    co_return result.status == StoreStatus::done;
}

PolledTask<bool> SessionRow::claim_for(NodeId node)
{
    Completion<LoadResult> claiming(context_.notifier(key_));
    context_.placement.host.store().claim({store_key(key_), owner_, epoch_, node},
                                          claiming.callback());
    LoadResult const result = co_await claiming;
    if (result.status == StoreStatus::done) {
        remember(result.row);
    } else if (result.status != StoreStatus::conflict) {
        Countdown const pause = context_.countdown(key_, failed_claim_delay);
        co_await until_end_of(pause);
    }
    co_return result.status == StoreStatus::done;
}

// Every attempt expects the same etag, so at most one of them succeeds. A conflict may be a
// conflict with an earlier attempt, which the row's `write_id` reveals.
PolledTask<SessionRow::Written> SessionRow::write(CopyLocation location)
{
    StoreWrite write;
    write.key = store_key(key_);
    write.expect_etag = etag_;
    write.epoch = epoch_;
    write.write_id = context_.runtime().random().next();
    write.stored_at = RowTime(context_.runtime().clock().wall_time());
    write.erase = location.copy == 0;
    // The purge deletes the row if all nodes that have a copy end before the session does.
    write.purge_at = write.erase ? purge_at_once : write.stored_at + session_lifetime;
    if (!write.erase) {
        location.newer = location_.newer;
        write.bytes = encode(location).unwrap();
        write.checksum = checksum_of(write.bytes.str());
    }
    auto const commit = [&write](Store& store, auto done) { store.commit(write, done); };
    PolledTask<CommitResult> committing = call_with_retries<CommitResult>(commit);
    CommitResult const result = co_await committing;
    if (result.status != StoreStatus::done) {
        auto const request = [&write](Store& store, auto done) { store.read(write.key, done); };
        PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
        LoadResult const found = co_await reading;
        if (found.status != StoreStatus::done) {
            co_return Written::unknown;
        }
        if (found.row.write_id != write.write_id) {
            co_return Written::no;
        }
        if (found.row.owner != owner_ || found.row.epoch != epoch_) {
            co_return Written::unknown; // the next primary may be fetching the new copies
        }
    }
    ++etag_;
    location_ = location;
    co_return Written::yes;
}

void SessionRow::release()
{
    context_.placement.host.release(store_key(key_));
}

void SessionCopies::begin_request()
{
    request_ = context_.placement.peers.new_number();
    reply_.reset();
    asked_.clear();
    refusers_.clear();
}

void SessionCopies::send(NodeId node, SessionFrame frame) const
{
    frame.key = Bytes(key_);
    frame.request = request_;
    context_.send(node, frame);
}

void SessionCopies::on_reply(NodeId from, SessionFrame const& reply)
{
    if (reply.request != request_) {
        return;
    }
    if (reply.operation == SessionFrame::refused) {
        refusers_.insert(from);
    } else if (!reply_) {
        reply_ = reply.bytes;
    }
}

// There is no timeout, because a slow backup is usually an overloaded one, and copying its sessions
// would overload the next node too.
PolledTask<bool> SessionCopies::ask_backup(NodeId backup, SessionFrame frame)
{
    if (backup == 0) {
        co_return true;
    }
    begin_request();
    bool const is_update = frame.operation == SessionFrame::update;
    send(backup, std::move(frame));
    if (is_update && context_.runtime().should_inject(bugs::replies_before_backup)) {
        co_return true;
    }
    co_await until(
        [&] { return reply_ || !refusers_.empty() || context_.must_replace_backup(backup); });
    co_return reply_.has_value();
}

PolledTask<bool> SessionCopies::update(Bytes bytes)
{
    SessionCopy* const copy = own();
    JANUS_ASSERT(copy != nullptr && !copy->is_sealed);
    copy->bytes = bytes;
    return ask_backup(row_.location().backup,
                      {.operation = SessionFrame::update, .copy = copy->id, .bytes = bytes});
}

PolledTask<bool> SessionCopies::replace(Bytes bytes)
{
    CopyLocation const former = row_.location();
    if (context_.runtime().should_inject(bugs::drops_session_copy_early)) {
        drop(former);
    }
    for (;;) {
        CopyLocation const next{context_.runtime().random().next() | 1, self_,
                                context_.choose_backup()};
        PolledTask<bool> installing = ask_backup(next.backup, {.operation = SessionFrame::install,
                                                               .copy = next.copy,
                                                               .bytes = bytes,
                                                               .epoch = row_.epoch(),
                                                               .etag = row_.etag()});
        bool const is_installed = co_await installing;
        if (!is_installed) {
            drop(next);
            continue;
        }
        context_.copies.add(
            key_, {next.copy, bytes, self_, self_, row_.epoch(), row_.etag(), context_.now()});
        PolledTask<SessionRow::Written> writing = row_.write(next);
        SessionRow::Written const written = co_await writing;
        if (written != SessionRow::Written::unknown) {
            drop(written == SessionRow::Written::yes ? former : next);
        }
        co_return written == SessionRow::Written::yes;
    }
}

PolledTask<bool> SessionCopies::erase()
{
    CopyLocation const former = row_.location();
    PolledTask<SessionRow::Written> writing = row_.write({});
    SessionRow::Written const written = co_await writing;
    if (written == SessionRow::Written::yes) {
        drop(former);
    }
    co_return written == SessionRow::Written::yes;
}

void SessionCopies::drop(CopyLocation const& location) const
{
    context_.copies.remove_if(key_, [&](SessionCopy& copy) { return copy.id == location.copy; });
    for (NodeId const holder : {location.primary, location.backup}) {
        if (holder != self_ && !context_.is_lost(holder)) {
            send(holder, {.operation = SessionFrame::drop, .copy = location.copy});
        }
    }
}

// Sealing one copy is enough, because the former primary needs both to acknowledge a change.
PolledTask<std::optional<Bytes>> SessionCopies::fetch()
{
    if (SessionCopy* const copy = own()) {
        copy->is_sealed = true;
        co_return copy->bytes;
    }
    begin_request();
    co_await until([&] { return reply_ || !ask_for_copy(row_.location()); });
    co_return std::exchange(reply_, std::nullopt);
}

// Asks the members that have not been asked yet, and returns whether a reply may still come. The
// other members are asked only when the two holders have failed, because one of them may be a
// holder that has rejoined under a new id.
bool SessionCopies::ask_for_copy(CopyLocation const& location)
{
    auto const ask = [&](NodeId node) {
        if (node == self_ || context_.is_lost(node) || refusers_.contains(node)) {
            return false;
        }
        if (asked_.insert(node).second) {
            send(node, {.operation = SessionFrame::fetch, .copy = location.copy});
        }
        return true;
    };
    bool const awaits_primary = ask(location.primary);
    if (ask(location.backup) || awaits_primary) {
        return true;
    }
    bool awaits_another = false;
    for (Member const& member : context_.membership().members) {
        if (member.status == Member::active && ask(member.id)) {
            awaits_another = awaits_another || !context_.is_silent(member.id);
        }
    }
    return awaits_another || may_rejoin(location.primary) || may_rejoin(location.backup);
}

bool SessionCopies::may_rejoin(NodeId node) const
{
    Member const* const member = context_.membership().find(node);
    bool const may_be_running =
        member == nullptr ? node != 0
                          : member->has_evacuated() ||
                                (member->status == Member::dead && member->reason != Member::proof);
    auto const is_successor = [member](Member const& other) {
        return other.status == Member::active && other.address == member->address;
    };
    bool const is_expected = member != nullptr &&
                             (member->reason == Member::rejoining || member->has_evacuated()) &&
                             std::ranges::none_of(context_.membership().members, is_successor);
    Duration const wait = is_expected ? announced_rejoin_time : rejoin_time;
    return may_be_running && context_.now() < context_.inbox.last_eviction.load() + wait;
}

SessionPrimary::SessionPrimary(SessionContext& context, SessionKey const& key)
    : context_(context), key_(key), self_(context.placement.lease.holder()),
      unused_since_(context.now()), task_(run())
{}

// A node that has lost its member id keeps its copies, and the next primary fetches them.
bool SessionPrimary::poll()
{
    if (self_ != 0 && self_ == context_.placement.lease.holder() && !task_.poll()) {
        return false;
    }
    end_user();
    context_.copies.remove_if(key_, [this](SessionCopy& copy) {
        copy.used_at = context_.now();
        copy.not_checked_before = copy.used_at + session_takeover_time;
        return false;
    });
    return true;
}

// -- The grain

void SessionPrimary::open(SessionUser user)
{
    if (is_opening()) {
        user_->opened(std::nullopt);
    }
    user_ = std::move(user);
}

void SessionPrimary::write(std::uint64_t user, Bytes bytes, Replica::Done done)
{
    if (!user_ || user_->number != user) {
        return done(AskError{AskError::NodeLost{}});
    }
    JANUS_ASSERT(!change_ && !is_opening());
    change_ = Change{std::move(bytes), std::move(done)};
}

// A change in flight is still replicated, because a crash of the handler does not end its commit.
void SessionPrimary::close(std::uint64_t user)
{
    if (user_ && user_->number == user) {
        if (is_opening()) {
            user_->opened(std::nullopt);
        }
        user_.reset();
        unused_since_ = context_.now();
    }
}

// The change may have reached a copy, so its callers learn that it may have taken effect.
void SessionPrimary::end_user()
{
    if (change_) {
        std::exchange(change_, std::nullopt)->done(AskError{AskError::NodeLost{}});
    }
    if (user_) {
        close(user_->number);
    }
}

// -- The protocol

PolledTask<> SessionPrimary::run()
{
    do {
        PolledTask<bool> claiming = claim_row();
        bool const is_claimed = co_await claiming;
        if (is_claimed) {
            PolledTask<bool> taking = take_copies_over();
            is_serving_ = co_await taking;
            maintenance_.reset();
            if (is_serving_) {
                PolledTask<> serving = serve();
                co_await serving;
                is_serving_ = false;
            } else if (is_opening()) {
                Countdown const pause = context_.countdown(key_, takeover_retry_delay);
                co_await until_end_of(pause);
            }
            row_.release();
        }
        if (change_ || !is_opening()) {
            end_user();
        }
    } while (is_opening());
}

// Only the grain's host takes the row from another member. It reads the row before it checks its
// lease, so that a host which has been replaced cannot take the row from its successor.
PolledTask<bool> SessionPrimary::claim_row()
{
    for (;;) {
        checked_user_ = user_ ? user_->number : 0;
        PolledTask<bool> reading = row_.read();
        bool const is_read = co_await reading;
        if (!is_read) {
            end_user();
            co_return false;
        }
        while (!context_.knows_all_members(self_)) {
            Countdown const pause = context_.countdown(key_, lease_check_interval);
            co_await until_end_of(pause);
        }
        if (!is_opening() && row_.owner() != self_ && !context_.is_lost(row_.owner())) {
            // The owner may have missed the handover, because it had just read the row.
            if (row_.location().primary == self_) {
                request_adoption(row_.owner());
            }
            drop_unnamed_copies();
            co_return false;
        }
        PolledTask<bool> claiming = row_.claim_for(self_);
        bool const is_claimed = co_await claiming;
        if (is_claimed) {
            drop_unnamed_copies();
            co_return true;
        }
    }
}

// A copy is installed before the row names it, so it is kept for as long as that write can succeed.
// The owner counts too, because the epoch of a row that was never written may not change.
void SessionPrimary::drop_unnamed_copies()
{
    context_.copies.remove_if(key_, [this](SessionCopy const& copy) {
        bool const is_too_late =
            row_.epoch() > copy.epoch || row_.etag() > copy.etag || row_.owner() == self_;
        return copy.id != row_.location().copy && is_too_late;
    });
}

// The two former copies may differ by an unacknowledged change. The grain therefore sees the bytes
// only after the row names new copies, because the next takeover could otherwise undo what it saw.
PolledTask<bool> SessionPrimary::take_copies_over()
{
    CopyLocation const former = row_.location();
    if (former.copy == 0) {
        co_return true;
    }
    PolledTask<std::optional<Bytes>> fetching = copies_.fetch();
    std::optional<Bytes> const bytes = co_await fetching;
    PolledTask<bool> writing = bytes ? copies_.replace(*bytes) : copies_.erase();
    bool const is_written = co_await writing;
    if (is_written && !bytes) {
        Runtime& runtime = context_.runtime();
        runtime.get<GrainMetrics>().sessions_lost.increment("copies_lost");
        context_.placement.host.report_once(
            LogLevel::warning,
            fmt::format("cluster: a session of {} starts from its defaults, because every node "
                        "that had a copy is gone; janus_sessions_lost_total counts such sessions",
                        key_.substr(0, key_.find(' '))));
        if (SimulationObserver* const sim_observer = runtime.sim_observer()) {
            sim_observer->loses_session(key_, former.primary, former.backup);
        }
    }
    co_return is_written;
}

PolledTask<> SessionPrimary::serve()
{
    auto const is_over = [this] {
        return is_superseded() || (!user_ && !change_ && row_.location().copy == 0);
    };
    for (bool continues = true; continues;) {
        co_await until([&] { return is_over() || change_ || is_opening() || maintenance_; });
        if (is_over()) {
            break;
        }
        // Maintenance comes first, because a busy grain always has another change.
        PolledTask<bool> step = maintenance_ ? maintain()
                                : change_    ? replicate_change()
                                             : check_ownership();
        continues = co_await step;
    }
}

// The grain may have been active on another node, whose `drop` has not arrived yet.
PolledTask<bool> SessionPrimary::check_ownership()
{
    if (checked_user_ != user_->number) {
        checked_user_ = user_->number;
        std::pair const version(row_.epoch(), row_.etag());
        PolledTask<bool> reading = row_.read();
        bool const is_read = co_await reading;
        bool const is_owner =
            is_read && row_.owner() == self_ && version == std::pair(row_.epoch(), row_.etag());
        co_return is_owner;
    }
    SessionCopy const* const copy = copies_.own();
    std::exchange(user_->opened, nullptr)(std::string(copy != nullptr ? copy->bytes.view() : ""));
    co_return true;
}

PolledTask<bool> SessionPrimary::replicate_change()
{
    bool is_replicated = false;
    if (row_.location().copy != 0 && !context_.must_replace_backup(row_.location().backup)) {
        PolledTask<bool> updating = copies_.update(change_->bytes);
        is_replicated = co_await updating;
    }
    if (!is_replicated) {
        PolledTask<bool> replacing = copies_.replace(change_->bytes);
        is_replicated = co_await replacing;
    }
    if (is_replicated) {
        std::exchange(change_, std::nullopt)->done(std::nullopt);
    }
    co_return is_replicated;
}

// Yields whether this node is still the primary.
PolledTask<bool> SessionPrimary::maintain()
{
    bool continues = true;
    NodeId const backup = row_.location().backup;
    if (has_expired()) {
        PolledTask<bool> erasing = copies_.erase();
        continues = co_await erasing;
    } else if (is_established() && context_.should_replace_backup(backup)) {
        PolledTask<bool> replacing = copies_.replace(copies_.own()->bytes);
        continues = co_await replacing;
    } else if (must_hand_over()) {
        // If the outcome is unknown, this node finds out when it checks its copy.
        PolledTask<bool> giving = row_.claim_for(backup);
        co_await giving;
        request_adoption(backup);
        continues = false;
    }
    maintenance_.reset();
    co_return continues;
}

void SessionPrimary::request_adoption(NodeId owner)
{
    SessionFrame frame;
    frame.operation = SessionFrame::adopt;
    frame.key = Bytes(key_);
    context_.send(owner, frame);
}

bool SessionPrimary::needs_maintenance() const
{
    return is_established() && (has_expired() || must_hand_over() ||
                                context_.should_replace_backup(row_.location().backup));
}

bool SessionPrimary::is_superseded() const
{
    SessionCopy const* const copy = copies_.own();
    return row_.location().copy != 0 && (copy == nullptr || copy->is_sealed);
}

bool SessionPrimary::has_expired() const
{
    return !user_ && !change_ && context_.now() >= unused_since_ + session_lifetime;
}

bool SessionPrimary::must_hand_over() const
{
    return context_.placement.is_draining && context_.has_backup_candidate() && has_backup() &&
           !user_ && !change_ && context_.now() >= unused_since_ + handover_delay;
}

} // namespace janus::detail
