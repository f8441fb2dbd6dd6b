#include "session/session_primary.hpp"

#include <fmt/format.h>

#include "commit/grain_metrics.hpp"
#include "message/observation/simulation_observer.hpp"

namespace janus::detail {

namespace {

// A lease that has lapsed wakes no session when it returns.
constexpr Duration lease_check_interval = milliseconds(50);
// A takeover fails if another node has claimed the row meanwhile, or if the store refuses the row.
constexpr Duration takeover_retry_delay = milliseconds(50);
// The next host of a migrating grain usually takes the session within this time, so that a draining
// node need not hand it over.
constexpr Duration handover_delay = milliseconds(300);

} // namespace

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
