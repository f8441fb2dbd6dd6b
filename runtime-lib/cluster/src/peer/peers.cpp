#include "peer/peers.hpp"

#include <utility>

#include "peer/deadlock_check.hpp"
#include "peer/peer.hpp"
#include "peer/remote_chain.hpp"

namespace janus::detail {

namespace {

void on_control_frame(Peer& peer, ControlFrame frame)
{
    PeerContext const& context = peer.context();
    if (Address const grain = context.references.import_actor(frame.grain, {}); grain.is_grain()) {
        frame.control.from = context.node;
        context.runtime.grains->tell(grain, std::move(frame.control));
    } else {
        context.reject(Rejected::receiver,
                       "a control message for a grain that this program cannot host");
    }
}

} // namespace

Peers::Peers(Runtime& runtime, Net& net, std::string cluster)
    : runtime_(runtime), net_(net), cluster_(std::move(cluster)), rejections_(runtime.log())
{
    Peer::add_own_frames(frames_);
    frames_.add<ControlFrame>(&on_control_frame);
    frames_.add<CallCheckFrame>(&on_call_check);
    runtime_.remote_actors = this;
}

std::string Peers::listen(std::string const& address)
{
    return net_.listen(address, [this](std::unique_ptr<Stream> stream) {
        if (stream != nullptr) {
            acceptor_.accept(std::move(stream));
        }
    });
}

// -- membership

void Peers::begin_as(NodeId self)
{
    acceptor_.close_probe_connections();
    for (PeerDirectory::Entry const* const former : directory_.begin_as(self)) {
        former->handle.post([](Peer& peer) { peer.lost(); });
    }
    clients_.clear();
}

void Peers::joined(NodeId node, std::string const& address)
{
    PeerHandle const& handle = directory_.of(node).handle;
    handle.peer->expect_joined();
    handle.post([address](Peer& peer) { peer.joined(address); });
}

void Peers::lost(NodeId node)
{
    directory_.of(node).handle.post([](Peer& peer) { peer.lost(); });
}

void Peers::begin_draining()
{
    is_draining_ = true;
    directory_.for_each([](PeerDirectory::Entry const& entry) {
        entry.handle.post([](Peer& peer) { peer.hosted().report_draining(); });
    });
}

// -- sending

void Peers::send_framed(NodeId node, std::string frame)
{
    directory_.of(node).handle.post([frame = std::move(frame)](Peer& peer) mutable {
        peer.send_frame(BulkLane::features, std::move(frame));
    });
}

void Peers::call_framed(NodeId node, std::string frame, std::function<void(FrameCalls&)> open)
{
    directory_.of(node).handle.post(
        [frame = std::move(frame), open = std::move(open)](Peer& peer) mutable {
            open(peer.calls().frames());
            if (peer.is_member()) {
                peer.send_frame(BulkLane::features, std::move(frame));
            } else {
                peer.calls().frames().fail_all();
            }
        });
}

void Peers::tell(Address grain, GrainControl control)
{
    if (control.reason) {
        control.reason = shortened_for_frame(*control.reason);
    }
    directory_.of(*grain.cell)
        .handle.post([grain, control = std::move(control)](Peer& peer) mutable {
            ControlFrame const frame{peer.context().references.name_of(grain), std::move(control)};
            if (frame.control.kind == GrainControl::ended) {
                peer.send_frame_after_all(grain, to_frame(frame));
            } else {
                peer.send_frame(grain, to_frame(frame));
            }
        });
}

void Peers::keep_until_acked(Cell& target, std::shared_ptr<void const> token)
{
    directory_.of(target).handle.post([token = std::move(token)](Peer& peer) mutable {
        peer.queue().keep_until_acked(std::move(token));
    });
}

// -- state

List<NodeId> Peers::disconnected() const
{
    List<NodeId> nodes;
    directory_.for_each([&](PeerDirectory::Entry const& entry) {
        if (entry.handle.peer->is_link_down()) {
            nodes.push(entry.node);
        }
    });
    return nodes;
}

NodeId Peers::home_of(Address actor) const noexcept
{
    if (!is_elsewhere(actor)) {
        return self();
    }
    NodeId const node = directory_.of(*actor.cell).node;
    NodeId const client = is_client_id(node) ? clients_.client_of(actor) : 0;
    return client != 0 ? client : node;
}

std::map<NodeId, Peer const*> Peers::all() const
{
    std::map<NodeId, Peer const*> peers;
    directory_.for_each(
        [&](PeerDirectory::Entry const& entry) { peers.emplace(entry.node, entry.handle.peer); });
    return peers;
}

// -- RemoteActors

bool Peers::has_capacity(Address actor) noexcept
{
    return directory_.of(*actor.cell).handle.peer->backpressure().has_capacity(actor);
}

bool Peers::is_queue_full(Address actor) noexcept
{
    return directory_.of(*actor.cell).handle.peer->backpressure().is_queue_full();
}

Delivery Peers::predict_try_send(Address actor) noexcept
{
    Peer& peer = *directory_.of(*actor.cell).handle.peer;
    if (!peer.may_reach(actor) || peer.liveness().has_ended(actor)) {
        return Delivery::dead;
    }
    bool const is_full =
        peer.backpressure().is_queue_full() || peer.backpressure().is_mailbox_full(actor);
    return is_full ? Delivery::full : Delivery::delivered;
}

bool Peers::is_full_on_its_host(Address grain) noexcept
{
    return totals_.full_grains.contains(grain);
}

bool Peers::check_alive(Address actor) noexcept
{
    PeerHandle const& handle = directory_.of(*actor.cell).handle;
    if (!handle.peer->may_reach(actor)) {
        return false;
    }
    RemoteLiveness::Status const status = handle.peer->liveness().watch(actor);
    if (status == RemoteLiveness::Status::unknown) {
        handle.post([actor](Peer& peer) {
            peer.send_frame(actor, to_frame(WatchFrame{peer.context().references.name_of(actor)}));
        });
    }
    // The statuses are cleared when the node is lost, which may have happened in the meantime.
    return status != RemoteLiveness::Status::ended && !is_node_lost(actor);
}

bool Peers::waits_for(Address actor, ReplySlot const& request) noexcept
{
    return is_remote_caller(actor, request, *this);
}

void Peers::add_stages_after(Address actor, std::vector<Address>& stages)
{
    directory_.of(*actor.cell).handle.peer->backpressure().add_stages_after(actor, stages);
}

bool Peers::try_begin_deadlock_check(Address to, Envelope const& request) noexcept
{
    return try_check_cycle(*this, to, request);
}

void Peers::request_abandoned(Cell& peer) noexcept
{
    directory_.of(peer).handle.post([](Peer& target) {
        target.calls().schedule_scan();
        target.calls().withdrawals().request_scan();
    });
}

void Peers::local_actor_ended(Address actor) noexcept
{
    NodeFilter const holders = exported_.take_holders(actor);
    if (holders.is_empty()) {
        return;
    }
    directory_.for_each([&](PeerDirectory::Entry const& entry) {
        if (holders.may_contain(entry.node) && !is_node_lost({entry.handle.cell})) {
            entry.references.send_ended(actor);
        }
    });
}

} // namespace janus::detail
