#include "session/session_service.hpp"

#include <algorithm>

#include "peer/pacing.hpp"

namespace janus::detail {

namespace {

// A change of the members starts a scan at once. Expiry and silent links can wait for this one.
constexpr Duration session_scan_interval = seconds(1);
// A drain waits for the scans that hand its sessions over.
constexpr Duration draining_scan_interval = milliseconds(100);
// This is the shortest delay that a protocol asks for.
constexpr Duration sleep_resolution = milliseconds(50);
// As many sessions are maintained at once as can share one transaction of the store. The limit
// keeps the loss of a node from overloading the store and the remaining nodes.
constexpr std::size_t max_maintained_sessions = 256;

} // namespace

SessionService::SessionService(Cell& cell, Placement& placement, SessionInbox& inbox)
    : Service(cell), context_(placement, inbox), scan_timer_(cell), sleep_timer_(cell)
{
    context_.refresh_members();
}

bool SessionService::has_work() noexcept
{
    return context_.inbox.has_work() || scan_timer_.has_fired() || sleep_timer_.has_fired();
}

Turn SessionService::work()
{
    context_.inbox.swap_with(running_);
    for (SessionInbox::Work const& posted : running_) {
        posted(*this);
    }
    running_.clear();
    if (sleep_timer_.take_fired()) {
        for (SessionKey const& key : std::exchange(context_.sleepers, {})) {
            poll(key);
        }
    }
    if (scan_timer_.take_fired()) {
        scan();
    }
    start_maintenance();

    if (!context_.sleepers.empty()) {
        sleep_timer_.start(sleep_resolution);
    }
    if (!primaries_.empty() || !context_.copies.all().empty()) {
        scan_timer_.start(context_.placement.is_draining ? draining_scan_interval
                                                         : session_scan_interval);
    }
    context_.inbox.may_leave.store(may_leave(), std::memory_order_relaxed);
    // Under load there is always more work, so the grains and the peers must get their turns.
    return context_.inbox.has_work() && Pacing::try_yield(cell()) ? Turn::over : Turn::continues;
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

// A backup never drops a copy because of its age alone, because a session that is only read sends
// no updates. It checks the row instead.
bool SessionService::is_due_for_check(SessionCopy const& copy) const
{
    bool const may_lack_primary = copy.is_sealed || copy.primary == copy.holder ||
                                  context_.is_lost(copy.primary) || context_.is_lost(copy.holder);
    bool const is_urgent = may_lack_primary || context_.placement.is_draining;
    return context_.now() >=
           (is_urgent ? copy.not_checked_before : copy.used_at + session_lifetime);
}

void SessionService::scan()
{
    context_.refresh_members();
    backlog_.clear();
    std::int64_t sessions = 0;
    std::int64_t single_copies = 0;
    for (auto entry = primaries_.begin(); entry != primaries_.end();) {
        SessionPrimary& primary = *entry->second;
        if (primary.poll()) {
            entry = primaries_.erase(entry);
            continue;
        }
        sessions += primary.is_established() ? 1 : 0;
        single_copies += primary.is_established() && !primary.has_backup() ? 1 : 0;
        if (primary.needs_maintenance()) {
            backlog_.push_back(entry->first);
        }
        ++entry;
    }
    std::int64_t backups = 0;
    for (auto const& [key, copies] : context_.copies.all()) {
        if (!primaries_.contains(key)) {
            ++backups;
            if (std::ranges::any_of(copies, [this](auto& one) { return is_due_for_check(one); })) {
                backlog_.push_back(key);
            }
        }
    }
    Metrics& metrics = context_.runtime().metrics;
    metrics.sessions.set(static_cast<double>(sessions), "primary");
    metrics.sessions.set(static_cast<double>(backups), "backup");
    metrics.sessions_single_copy.set(static_cast<double>(single_copies));
}

// Changes wait while their session is being maintained, so no maintenance begins while the store
// is known to be away.
void SessionService::start_maintenance()
{
    Placement& placement = context_.placement;
    if (backlog_.empty() || !placement.lease.is_held() || placement.host.is_stopping() ||
        placement.host.outage().is_away(StoreAccess::write)) {
        return;
    }
    while (!backlog_.empty() && maintenance_.count() < max_maintained_sessions) {
        SessionKey const key = std::move(backlog_.front());
        backlog_.pop_front();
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

} // namespace janus::detail
