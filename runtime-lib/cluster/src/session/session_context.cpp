#include "session/session_context.hpp"

#include <algorithm>

#include "peer/peer.hpp"
#include "session/sessions.hpp"

namespace janus::detail {

void SessionInbox::post(Work work)
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return;
    }
    waiting_.push_back(std::move(work));
    bool const had_work = has_work_.exchange(true);
    if (service_ == nullptr) {
        service_ = &start_service<SessionService>(placement_.host.runtime(), placement_, *this);
    } else if (!had_work) {
        wake(service_->cell());
    }
}

SessionService* SessionInbox::service()
{
    LockGuard const guard(lock_);
    return service_;
}

void SessionInbox::swap_with(std::vector<Work>& empty)
{
    LockGuard const guard(lock_);
    waiting_.swap(empty);
    has_work_ = false;
}

// The dropped work is destroyed without the lock, because its destructors may post.
void SessionInbox::close()
{
    std::vector<Work> dropped;
    LockGuard const guard(lock_);
    is_closed_ = true;
    service_ = nullptr;
    dropped.swap(waiting_);
}

std::function<void()> SessionContext::notifier(SessionKey const& key) const
{
    return [&target = inbox, key] {
        target.post([key](SessionService& service) { service.poll(key); });
    };
}

bool SessionContext::refresh_members()
{
    auto const former_membership = std::exchange(membership_, placement.membership());
    List<NodeId> const former_silent = std::exchange(silent_, placement.peers.disconnected());
    reach_ = placement.chooser.reach();
    best_rank_ = unsuitable;
    for (Member const& member : membership_->members) {
        best_rank_ = std::max(best_rank_, rank(member));
    }
    return membership_ != former_membership || silent_ != former_silent;
}

// The view is read after the lease, because no node can join without the confirmation of a node
// that holds one.
bool SessionContext::knows_all_members(NodeId self)
{
    bool const has_lease = placement.lease.is_held_by(self);
    if (placement.membership() != membership_ ||
        placement.chooser.reach()->lagging != reach_->lagging) {
        refresh_members();
    }
    return has_lease && membership_->is_active(self);
}

SessionContext::Rank SessionContext::rank(Member const& member) const
{
    Member const* const self = membership_->find(placement.peers.self());
    if (self == nullptr || &member == self || member.status != Member::active ||
        member.is_draining) {
        return unsuitable;
    }
    if (is_silent(member.id)) {
        return silent;
    }
    if (reach_->lagging.contains(member.id)) {
        return lagging;
    }
    return member.zone == self->zone ? same_zone : other_zone;
}

bool SessionContext::must_replace_backup(NodeId backup) const
{
    if (backup == 0) {
        return has_backup_candidate();
    }
    return is_lost(backup) || (is_silent(backup) && best_rank_ > silent);
}

// If all members are draining, a backup is useful until it has left.
bool SessionContext::should_replace_backup(NodeId backup) const
{
    return must_replace_backup(backup) || (backup != 0 && membership_->find(backup)->is_draining &&
                                           (has_backup_candidate() || !placement.is_draining));
}

NodeId SessionContext::choose_backup() const
{
    std::vector<NodeId> best;
    for (Member const& member : membership_->members) {
        if (has_backup_candidate() && rank(member) == best_rank_) {
            best.push_back(member.id);
        }
    }
    return best.empty() ? 0 : best[(runtime().random().next() >> 8) % best.size()];
}

// A caller waits for most of these frames, so the peer must not delay their write.
void SessionContext::send(NodeId node, SessionFrame const& frame) const
{
    placement.peers.directory().of(node).handle.post([bytes = to_frame(frame)](Peer& peer) mutable {
        peer.send_frame(BulkLane::features, std::move(bytes));
        peer.calls().set_awaited();
    });
}

} // namespace janus::detail
