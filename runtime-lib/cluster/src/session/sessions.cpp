#include "session/sessions.hpp"

#include <algorithm>

#include "peer/cluster_metrics.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/link/link.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

namespace {

// A change of the members starts a scan at once. Expiry and silent links can wait for this one.
constexpr Duration session_scan_interval = seconds(1);
// A drain waits for the scans that hand its sessions over.
constexpr Duration draining_scan_interval = milliseconds(100);
// After a scan that has found no work, this pause for each session keeps the scans of a large table
// at about 1 % of a core.
constexpr Duration quiet_pause_per_session = microseconds(200);

// The replica through which one activation of a grain writes its session.
class OpenSession final : public Replica {
public:
    OpenSession(SessionInbox& inbox, SessionKey key, std::uint64_t user)
        : inbox_(inbox), key_(std::move(key)), user_(user)
    {}
    ~OpenSession() override
    {
        inbox_.post(
            [key = key_, user = user_](SessionService& service) { service.close(key, user); });
    }

    void write(ReplicaWrite write, Done done) override
    {
        inbox_.post([key = key_, user = user_, bytes = Bytes(write.bytes),
                     done = std::move(done)](SessionService& service) mutable {
            service.write(key, user, std::move(bytes), std::move(done));
        });
    }

private:
    SessionInbox& inbox_;
    SessionKey const key_;
    std::uint64_t const user_;
};

} // namespace

SessionService::SessionService(Cell& cell, Placement& placement, SessionInbox& inbox)
    : Service(cell), context_(placement, inbox), scan_timer_(cell)
{
    context_.refresh_members();
}

bool SessionService::has_work() noexcept
{
    return context_.inbox.has_work() || scan_ || scan_timer_.has_fired();
}

Turn SessionService::work()
{
    context_.inbox.swap_with(running_);
    for (SessionInbox::Work const& posted : running_) {
        posted(*this);
    }
    running_.clear();
    if (scan_timer_.take_fired()) {
        on_scan_timer();
    }
    if (scan_) {
        continue_scan();
    }
    start_maintenance();

    // One more scan resets the metrics after the last session has gone.
    if (!primaries_.empty() || !context_.copies.all().empty() || context_.now() < next_scan_at_) {
        scan_timer_.start(context_.placement.is_draining ? draining_scan_interval
                                                         : session_scan_interval);
    }
    context_.inbox.may_leave.store(may_leave(), std::memory_order_relaxed);
    // Under load there is always more work, so the grains and the peers must get their turns.
    return has_work() && Pacing::try_yield(cell()) ? Turn::over : Turn::continues;
}

// -- Primaries

SessionPrimary* SessionService::find(std::string_view key) const
{
    auto const found = primaries_.find(key);
    return found != primaries_.end() ? found->second.get() : nullptr;
}

SessionPrimary& SessionService::find_or_add(SessionKey const& key)
{
    auto& [kept_key, primary] = *primaries_.try_emplace(key).first;
    if (primary == nullptr) {
        primary = std::make_unique<SessionPrimary>(context_, kept_key);
    }
    return *primary;
}

void SessionService::poll(std::string_view key)
{
    if (auto const found = primaries_.find(key);
        found != primaries_.end() && found->second->poll()) {
        primaries_.erase(found);
    }
}

void SessionService::open(SessionKey const& key, SessionUser user)
{
    poll(key); // ends a primary that belongs to a former member id
    find_or_add(key).open(std::move(user));
    poll(key);
}

void SessionService::write(SessionKey const& key, std::uint64_t user, Bytes bytes,
                           Replica::Done done)
{
    if (SessionPrimary* const primary = find(key)) {
        primary->write(user, std::move(bytes), std::move(done));
        poll(key);
    } else {
        done(AskError{AskError::NodeLost{}});
    }
}

void SessionService::close(SessionKey const& key, std::uint64_t user)
{
    if (SessionPrimary* const primary = find(key)) {
        primary->close(user);
        poll(key);
    }
}

// -- Frames

void SessionService::on_frame(NodeId from, SessionFrame const& frame)
{
    std::string_view const key = frame.key.view();
    switch (frame.operation) {
    case SessionFrame::install:
    case SessionFrame::update:
    case SessionFrame::fetch: {
        SessionFrame reply{.key = frame.key, .request = frame.request};
        bool const is_done = serve_request(from, frame, reply);
        reply.operation = is_done ? SessionFrame::done : SessionFrame::refused;
        context_.send(from, reply);
        break;
    }
    case SessionFrame::drop:
        context_.copies.remove_if(key, [&](SessionCopy& copy) { return copy.id == frame.copy; });
        break;
    case SessionFrame::adopt:
        find_or_add(SessionKey(key));
        break;
    case SessionFrame::done:
    case SessionFrame::refused:
        if (SessionPrimary* const primary = find(key)) {
            primary->copies().on_reply(from, frame);
        }
        break;
    default:
        return; // an operation of a newer version
    }
    poll(key);
}

bool SessionService::serve_request(NodeId from, SessionFrame const& request, SessionFrame& reply)
{
    if (request.operation == SessionFrame::install) {
        context_.copies.add(SessionKey(request.key.view()),
                            {request.copy, request.bytes, from, context_.placement.peers.self(),
                             request.epoch, request.etag, context_.now()});
        return true;
    }
    SessionCopy* const copy = context_.copies.find(request.key.view(), request.copy);
    if (copy == nullptr) {
        return false;
    }
    if (request.operation == SessionFrame::fetch) {
        copy->is_sealed = true;
        copy->not_checked_before = context_.now() + session_takeover_time;
        reply.bytes = copy->bytes;
        return true;
    }
    if (!copy->is_sealed) {
        copy->bytes = request.bytes;
        copy->used_at = context_.now();
    }
    return !copy->is_sealed;
}

// -- Maintenance

// Call it only for the copy of a session that has no established primary on this node.
bool SessionService::may_lack_primary(SessionCopy const& copy) const
{
    return copy.is_sealed || copy.primary == copy.holder || context_.is_lost(copy.primary) ||
           context_.is_lost(copy.holder);
}

void SessionService::on_scan_timer()
{
    bool const have_members_changed = context_.refresh_members();
    if (have_members_changed ||
        (!scan_ && (context_.now() >= next_scan_at_ || context_.placement.is_draining))) {
        begin_scan();
    }
}

void SessionService::begin_scan()
{
    context_.refresh_members();
    backlog_.clear();
    scan_ = Scan();
}

// Sessions come and go between two turns, so the scan keeps a key instead of iterators.
void SessionService::continue_scan()
{
    CopyTable::Copies const& copies = context_.copies.all();
    for (std::size_t count = 0; count < ClusterThresholds::sessions_per_turn(); ++count) {
        auto const primary = primaries_.lower_bound(scan_->next_key);
        auto const copy = copies.lower_bound(scan_->next_key);
        if (primary == primaries_.end() && copy == copies.end()) {
            return finish_scan();
        }
        bool const is_primary_first =
            copy == copies.end() || (primary != primaries_.end() && primary->first < copy->first);
        scan_->next_key = is_primary_first ? primary->first : copy->first;
        inspect(scan_->next_key);
        scan_->next_key.push_back('\0'); // the smallest key after that session
    }
}

void SessionService::inspect(SessionKey const& key)
{
    poll(key);
    SessionPrimary const* const primary = find(key);
    if (primary != nullptr && primary->is_established()) {
        ++scan_->primaries;
        scan_->single_copies += primary->has_backup() ? 0 : 1;
        if (primary->needs_maintenance()) {
            scan_->has_found_work = true;
            backlog_.push_back(key);
        }
        return;
    }
    scan_->has_found_work = scan_->has_found_work || primary != nullptr; // a takeover is running
    auto const found = context_.copies.all().find(key);
    if (found == context_.copies.all().end()) {
        return;
    }
    bool has_lost_primary = false;
    bool is_due = false;
    for (SessionCopy const& copy : found->second) {
        // A backup never drops a copy because of its age alone, because a session that is only read
        // sends no updates. It checks the row instead.
        bool const is_urgent = may_lack_primary(copy) || context_.placement.is_draining;
        Duration const due = is_urgent ? copy.not_checked_before : copy.used_at + session_lifetime;
        is_due = is_due || context_.now() >= due;
        has_lost_primary = has_lost_primary || context_.is_lost(copy.primary);
        scan_->has_found_work = scan_->has_found_work || is_urgent;
    }
    ++scan_->backups;
    scan_->single_copies += has_lost_primary ? 1 : 0;
    if (is_due && primary == nullptr) {
        backlog_.push_back(key);
    }
}

void SessionService::finish_scan()
{
    Scan const scan = *std::exchange(scan_, std::nullopt);
    ClusterMetrics& metrics = context_.runtime().get<ClusterMetrics>();
    metrics.sessions.set(static_cast<double>(scan.primaries), "primary");
    metrics.sessions.set(static_cast<double>(scan.backups), "backup");
    metrics.sessions_single_copy.set(static_cast<double>(scan.single_copies));
    std::int64_t const quiet_sessions = scan.has_found_work ? 0 : scan.primaries + scan.backups;
    next_scan_at_ = context_.now() + quiet_pause_per_session * quiet_sessions;
}

// Changes wait while their session is being maintained, so no maintenance begins while its shard
// of the store is known to be away.
void SessionService::start_maintenance()
{
    Placement& placement = context_.placement;
    if (backlog_.empty() || !placement.lease.is_held() || placement.host.is_stopping()) {
        return;
    }
    std::size_t left = std::min(backlog_.size(), ClusterThresholds::max_postponed_sessions());
    while (left != 0 && !backlog_.empty() &&
           maintenance_.count() < ClusterThresholds::max_maintained_sessions()) {
        SessionKey const key = std::move(backlog_.front());
        backlog_.pop_front();
        if (placement.host.outage().is_away(StoreAccess::write,
                                            store_shard_of(placement.host, key))) {
            backlog_.push_back(key);
            --left;
            continue;
        }
        if (find(key) == nullptr && !context_.copies.all().contains(key)) {
            continue;
        }
        if (SessionPrimary& primary = find_or_add(key); !primary.is_maintaining()) {
            primary.allow_maintenance(maintenance_);
            poll(key);
        }
    }
}

// A session that is in use moves with its grain, for which the drain waits anyway. If the grain
// cannot migrate, the backup takes the session over after this node has left.
bool SessionService::may_leave() const
{
    CopyTable::Copies const& all = context_.copies.all();
    if (!context_.placement.is_draining) {
        return all.empty();
    }
    return !context_.has_backup_candidate() || std::ranges::all_of(all, [this](auto const& entry) {
        SessionPrimary const* const primary = find(entry.first);
        return primary != nullptr && primary->is_in_use() && primary->has_backup();
    });
}

SessionKey session_key_of(GrainContext const& grain)
{
    return std::string(grain.type().name) + ' ' + grain.key();
}

Sessions::Sessions(Placement& placement) : placement_(placement)
{
    placement.host.runtime().slots.set<SessionKeeper>(this);
    placement.peers.frames().add<SessionFrame>([this](Peer& peer, SessionFrame frame) {
        inbox_.post([from = peer.context().node, frame = std::move(frame)](
                        SessionService& service) { service.on_frame(from, frame); });
    });
}

std::shared_ptr<Replica> Sessions::open(GrainContext const& grain, Opened done)
{
    SessionKey key = session_key_of(grain);
    SessionUser const user{placement_.peers.new_number(), std::move(done)};
    inbox_.post([key, user](SessionService& service) { service.open(key, user); });
    return std::make_shared<OpenSession>(inbox_, std::move(key), user.number);
}

void Sessions::on_view_changed(ViewChange const& change)
{
    for (Member const& member : change.changed_members()) {
        if (member.status == Member::dead || member.has_evacuated() || member.id == change.self) {
            inbox_.last_eviction = milliseconds(placement_.host.runtime().elapsed_milliseconds());
        }
    }
    request_scan();
}

void Sessions::request_scan()
{
    if (inbox_.service() != nullptr) {
        inbox_.post([](SessionService& service) { service.begin_scan(); });
    }
}

} // namespace janus::detail
