#include "group/group_sender.hpp"

#include <utility>

#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

void GroupSender::set_view(GroupView const& view)
{
    LockGuard const guard(lock_);
    self_ = view.self;
    candidates_ = view.candidates;
}

NodeId GroupSender::home_of(String const& group) const
{
    LockGuard const guard(lock_);
    return choose_home(candidates_, group);
}

Address GroupSender::queue_for(String const& group) const
{
    LockGuard const guard(lock_);
    NodeId const home = choose_home(candidates_, group);
    if (home == 0) {
        return {};
    }
    return home == self_ ? local_.address : Address{&peers_->cell_for(home), peer_generation, 0};
}

void GroupSender::send(NodeId node, GroupFrame frame)
{
    LockGuard const guard(lock_);
    send_locked(node, std::move(frame));
}

void GroupSender::send_locked(NodeId node, GroupFrame frame)
{
    if (node == 0) {
        return;
    }
    if (node == self_) {
        return local_.receive(self_, std::move(frame));
    }
    // The frame counts at once, because a publisher can be much faster than the peer.
    PeerHandle const handle = peers_->directory().of(node).handle;
    std::size_t const size =
        sizeof frame + std::visit([](auto const& one) { return footprint(one); }, frame);
    handle.peer->backpressure().count_posted(size);
    handle.post([self = self_, size, frame = std::move(frame)](Peer& peer) {
        peer.backpressure().count_arrived(size);
        // This node may have rejoined, and the frames of its former id must not use the new links.
        if (peer.context().self != self) {
            return;
        }
        std::string bytes = std::visit([](auto const& one) { return to_frame(one); }, frame);
        if (bytes.size() > FrameReader::max_member_frame) {
            return peer.context().runtime.warn(
                "the keys of a group take more than 64 MiB and cannot be sent to other nodes; use "
                "shorter keys, or split the group");
        }
        peer.send_frame(BulkLane::features, std::move(bytes));
    });
}

bool GroupSender::is_behind(NodeId node) const
{
    LockGuard const guard(lock_);
    return is_behind_locked(node);
}

bool GroupSender::is_behind_locked(NodeId node) const
{
    return node != self_ &&
           peers_->directory().of(node).handle.peer->backpressure().queued_bytes() >=
               max_queued_bytes;
}

void GroupSender::publish(GroupPublish frame)
{
    LockGuard const guard(lock_);
    NodeId const home = choose_home(candidates_, frame.group);
    if (home == 0 || is_behind_locked(home)) {
        if (owed_markers_.insert(std::move(frame.group)).second) {
            wake(*local_.address.cell); // the service then calls `send_markers` regularly
        }
        return;
    }
    if (owed_markers_.erase(frame.group) != 0) {
        send_locked(home, GroupPublish{frame.group, Publication::dropped()});
    }
    if (first_publisher_ == 0) {
        first_publisher_ = self_;
    }
    send_locked(home, std::move(frame));
}

bool GroupSender::has_published_as_former_member() const
{
    LockGuard const guard(lock_);
    return first_publisher_ != 0 && first_publisher_ != self_;
}

bool GroupSender::owes_markers() const
{
    LockGuard const guard(lock_);
    return !owed_markers_.empty();
}

void GroupSender::send_markers()
{
    LockGuard const guard(lock_);
    for (String const& group : std::exchange(owed_markers_, {})) {
        if (NodeId const home = choose_home(candidates_, group);
            home == 0 || is_behind_locked(home)) {
            owed_markers_.insert(group);
        } else {
            send_locked(home, GroupPublish{group, Publication::dropped()});
        }
    }
}

} // namespace janus::detail
