#include "peer/peers.hpp"

#include <utility>

#include <fmt/format.h>

#include "actor/lifecycle.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

// The state of an incoming stream, which belongs to no peer until its handshake has arrived.
struct Peers::Handshake {
    std::uint64_t const number;
    FrameReader reader{};
    Cell* peer = nullptr;           // set after the handshake of a message connection
    std::optional<NodeId> prober{}; // set instead for a probe connection
    bool has_probed = false;        // since the last idle check
};

Peers::Peers(Runtime& runtime, Net& net, std::string cluster)
    : runtime_(runtime), net_(net), cluster_(std::move(cluster)), rejections_(runtime.log())
{}

std::string Peers::listen(std::string const& address)
{
    return net_.listen(address, [this](std::unique_ptr<Stream> stream) {
        stream ? accept(std::move(stream)) : void();
    });
}

void Peers::begin_as(NodeId self)
{
    probers_.clear();
    LockGuard const guard(lock_);
    self_.store(self);
    for (auto const& [node, target] :
         former_peers_.emplace_back(std::exchange(peers_by_node_, {}))) {
        post_to_peer(*target.cell, [](Peer& peer) { peer.lost(); });
    }
}

void Peers::tell(Address grain, GrainControl control)
{
    post_to_peer(*grain.cell,
                 [grain, control = std::move(control)](Peer& peer) { peer.tell(grain, control); });
}

void Peers::keep_until_acked(Cell& target, std::shared_ptr<void const> token)
{
    post_to_peer(target, [token = std::move(token)](Peer& peer) { peer.keep_until_acked(token); });
}

void Peers::send_timer(Address grain, SuspendedTimer timer)
{
    post_to_peer(*grain.cell, [this, grain, timer = std::move(timer)](Peer& peer) mutable {
        peer.send_message(grain, timer.envelope.release(),
                          std::max<std::int64_t>(timer.due - runtime_.elapsed_milliseconds(), 0));
    });
}

void Peers::transfer_message(Address grain, OwnedEnvelope message)
{
    post_to_peer(*grain.cell, [grain, message = std::move(message)](Peer& peer) mutable {
        peer.send_message(grain, message.release(), MessageHead::overdue);
    });
}

Cell* Peers::known(NodeId node)
{
    LockGuard const guard(lock_);
    auto const found = peers_by_node_.find(node);
    return found == peers_by_node_.end() ? nullptr : found->second.cell;
}

Cell& Peers::cell_for(NodeId node)
{
    LockGuard const guard(lock_);
    PeerEntry& target = peers_by_node_[node];
    if (target.cell == nullptr) {
        Cell& cell = open_cell(runtime_.allocate_unused_cell(runtime_.new_number()));
        cell.owner.store(Owner::peer, std::memory_order_relaxed);
        target.cell = &cell;
        target.references = std::make_unique<PeerReferences>(*this, cell);
        cell.body = new Peer(cell, *this, node, *target.references);
        runtime_.ready(cell);
    }
    return *target.cell;
}

Cell* Peers::cell_for_named(NodeId node)
{
    constexpr std::size_t max_unknown_nodes = 1'024;
    {
        LockGuard const guard(lock_);
        if (!peers_by_node_.contains(node) && named_++ >= max_unknown_nodes) {
            return nullptr;
        }
    }
    return &cell_for(node);
}

std::map<NodeId, Peer const*> Peers::all()
{
    LockGuard const guard(lock_);
    std::map<NodeId, Peer const*> peers;
    for (auto const& [node, target] : peers_by_node_) {
        peers.emplace(node, static_cast<Peer const*>(target.cell->body));
    }
    return peers;
}

NodeId Peers::home_of(Address actor) noexcept
{
    return is_elsewhere(actor) ? static_cast<Peer*>(actor.cell->body)->node() : self();
}

void Peers::joined(NodeId node, std::string const& address)
{
    post_to_peer(cell_for(node), [address](Peer& peer) { peer.joined(address); });
}

void Peers::lost(NodeId node)
{
    post_to_peer(cell_for(node), [](Peer& peer) { peer.lost(); });
}

void Peers::accept(std::unique_ptr<Stream> stream)
{
    constexpr std::size_t max_unauthenticated = 256;
    if (unauthenticated_.size() == max_unauthenticated) {
        rejections_.add(Rejected::unauthenticated,
                        "a connection is closed: it has not completed the handshake");
        unauthenticated_.erase(unauthenticated_.begin());
    }
    auto const handshake = std::make_shared<Handshake>(Handshake{new_number()});
    Stream& accepted = *(unauthenticated_[handshake->number] = std::move(stream));
    close_when_silent(handshake);
    accepted.read([this, handshake](std::string_view piece) { read_handshake(*handshake, piece); });
}

// Closes an idle connection, because nothing else would detect that the other machine is gone.
void Peers::close_when_silent(std::weak_ptr<Handshake> open)
{
    net_.after(10'000, [this, open] {
        if (auto const handshake = open.lock();
            handshake && std::exchange(handshake->has_probed, false)) {
            close_when_silent(open);
        } else if (handshake) {
            unauthenticated_.erase(handshake->number);
            probers_.erase(handshake->number);
        }
    });
}

bool Peers::validate_hello(Option<Hello> const& hello)
{
    auto const refuse = [this](Rejected what, std::string const& reason) {
        rejections_.add(what, fmt::format("a connection is refused: {}", reason));
        return false;
    };
    if (hello.is_none()) {
        return refuse(Rejected::unauthenticated,
                      "it does not come from a Janus node, or only the other side uses --tls");
    }
    if (std::string const conflict = version_conflict(*hello); !conflict.empty()) {
        return refuse(Rejected::unauthenticated, conflict);
    }
    if (hello->cluster.view() != cluster_) {
        return refuse(Rejected::unauthenticated,
                      fmt::format("it belongs to the cluster '{}', but this node belongs to '{}'",
                                  hello->cluster.view(), cluster_));
    }
    if (hello->node == self()) {
        return refuse(Rejected::itself, "it comes from this node itself; another member is listed "
                                        "with its address");
    }
    if (hello->to != self() || self() == 0) {
        return false; // meant for an earlier member with this address
    }
    // Probes are accepted from unknown nodes, because that is how a joining node becomes known.
    return hello->probes || known(hello->node) != nullptr ||
           refuse(Rejected::unauthenticated, "it does not come from a member");
}

void Peers::reply_to_probes(Handshake& handshake, bool has_ended)
{
    handshake.reader.allow(FrameReader::max_probe_frame);
    std::string replies;
    while (std::optional<Frame> const frame = handshake.reader.next()) {
        if (Option<ProbeFrame> const probe = frame->as<ProbeFrame>()) {
            handshake.has_probed = true;
            replies += to_frame(reply_to_probe(*handshake.prober, *probe));
        }
    }
    if (has_ended || handshake.reader.failed()) {
        probers_.erase(handshake.number);
    } else {
        probers_.at(handshake.number)->write(replies);
    }
}

void Peers::read_handshake(Handshake& handshake, std::string_view piece)
{
    if (handshake.peer != nullptr) {
        post_to_peer(*handshake.peer, [number = handshake.number, bytes = std::string(piece)](
                                          Peer& peer) { peer.read(number, bytes); });
        return;
    }
    handshake.reader.add(piece);
    if (handshake.prober) {
        return reply_to_probes(handshake, piece.empty());
    }
    std::optional<Frame> const first = handshake.reader.next();
    if (!first && !handshake.reader.failed() && !piece.empty()) {
        return;
    }
    auto const accepted = std::make_shared<std::unique_ptr<Stream>>(
        std::move(unauthenticated_.extract(handshake.number).mapped()));
    Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
    // A connection may close at any time, so that is not logged as a rejection.
    if (piece.empty() || !validate_hello(hello)) {
        return;
    }
    if (hello->probes) {
        handshake.prober = hello->node;
        probers_[handshake.number] = std::move(*accepted);
        return reply_to_probes(handshake, false);
    }
    handshake.peer = known(hello->node);
    post_to_peer(*handshake.peer, [accepted, number = handshake.number, hello = *hello,
                                   rest = handshake.reader.rest()](Peer& peer) {
        peer.accepted(std::move(*accepted), number, hello);
        if (!rest.empty()) { // an empty piece would mean the end of the stream
            peer.read(number, rest);
        }
    });
}

} // namespace janus::detail
