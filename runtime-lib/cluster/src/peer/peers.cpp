// PeerAcceptor authenticates incoming connections. Peers passes each of its calls to the Peer of
// the node concerned.

#include "peer/peers.hpp"

#include <utility>
#include <variant>

#include <fmt/format.h>

#include "peer/deadlock_check.hpp"
#include "peer/peer.hpp"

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

// -- incoming connections

// PeerAcceptor accepts the connections that other nodes dial, and checks their handshakes. It
// passes a data connection to the peer of its node, and serves probe connections itself. Use it
// only on the network thread.
class PeerAcceptor {
public:
    explicit PeerAcceptor(Peers& peers) : peers_(peers) {}

    void accept(std::unique_ptr<Stream> stream)
    {
        // Each of 255 other members may open two connections to a joining node at the same moment.
        constexpr std::size_t max_unauthenticated = 512;
        if (unauthenticated_.size() == max_unauthenticated) {
            peers_.rejections().add(Rejected::unauthenticated,
                                    "a connection is closed: it has not completed the handshake");
            unauthenticated_.erase(unauthenticated_.begin());
        }
        auto const incoming = std::make_shared<Incoming>(Incoming{peers_.new_number()});
        Stream& accepted = *(unauthenticated_[incoming->number] = std::move(stream));
        peers_.net().after(Link::silence_limit.millis(),
                           [this, number = incoming->number] { unauthenticated_.erase(number); });
        accepted.read([this, incoming](std::string_view piece) { on_bytes(*incoming, piece); });
    }

    /// Closes the probe connections, because they were meant for this node's former member id.
    void close_probe_connections() { probers_.clear(); }

private:
    static constexpr char const* other_user_text =
        "the node belongs to another user; use --tls, or start it with --insecure";

    // The state of an accepted stream, which its read callback owns.
    struct Incoming {
        struct Unauthenticated {};
        struct Prober {
            NodeId node;
        };

        std::uint64_t const number;
        FrameReader reader{};
        std::variant<Unauthenticated, Prober, PeerHandle> role{};
    };
    struct ProbeStream {
        std::unique_ptr<Stream> stream;
        bool has_probed = true; // since the last check for silence
    };

    // Closes the connections that send no probes, because nothing else would detect that the other
    // machine is gone. A data connection is watched by its Link instead.
    void close_silent_probers_later()
    {
        if (probers_.empty() || std::exchange(is_silence_check_planned_, true)) {
            return;
        }
        peers_.net().after(Link::silence_limit.millis(), [this] {
            std::erase_if(probers_, [](auto const& entry) { return !entry.second.has_probed; });
            for (auto& [number, prober] : probers_) {
                prober.has_probed = false;
            }
            is_silence_check_planned_ = false;
            close_silent_probers_later();
        });
    }

    void on_bytes(Incoming& incoming, std::string_view piece)
    {
        if (auto const* const peer = std::get_if<PeerHandle>(&incoming.role)) {
            return post_bytes(*peer, incoming.number, piece);
        }
        incoming.reader.add(piece);
        if (std::holds_alternative<Incoming::Prober>(incoming.role)) {
            reply_to_probes(incoming, piece.empty());
        } else {
            read_handshake(incoming, piece.empty());
        }
    }

    void read_handshake(Incoming& incoming, bool has_ended)
    {
        if (!incoming.reader.is_ready() && !has_ended) {
            return;
        }
        // The entry is missing if the handshake was refused, and a TLS stream reports the end that
        // has arrived together with it.
        auto const entry = unauthenticated_.extract(incoming.number);
        if (has_ended || entry.empty()) {
            return; // a connection may close at any time, so that is not logged as a rejection
        }
        std::unique_ptr<Stream> stream = std::move(entry.mapped());
        std::optional<Frame> const first = incoming.reader.next();
        Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
        if (hello.is_some() && is_client_id(hello->node)) {
            return accept_client(incoming, std::move(stream), *hello);
        }
        if (!admit(hello, *stream)) {
            return;
        }
        if (hello->probes) {
            incoming.role = Incoming::Prober{hello->node};
            incoming.reader.allow(FrameReader::max_probe_frame);
            probers_[incoming.number] = {std::move(stream)};
            close_silent_probers_later();
            return reply_to_probes(incoming, /*has_ended=*/false);
        }
        PeerHandle const peer = peers_.directory().of(hello->node).handle;
        incoming.role = peer;
        LinkConnection connection{std::move(stream), incoming.number, std::move(incoming.reader)};
        peer.post([connection = std::move(connection), hello = *hello](Peer& target) mutable {
            target.link().on_accepted(std::move(connection), std::move(hello));
        });
    }

    // Returns whether to accept the connection, and logs the reason for a refusal.
    bool admit(Option<Hello> const& hello, Stream& stream)
    {
        auto const refuse = [this](Rejected what, std::string const& reason) {
            peers_.rejections().add(what, fmt::format("a connection is refused: {}", reason));
            return false;
        };
        if (hello.is_none()) {
            return refuse(Rejected::unauthenticated,
                          "it does not come from a Janus node, or only the other side uses --tls");
        }
        if (!peers_.admits_other_users && stream.is_from_other_user()) {
            return refuse(Rejected::unauthenticated, other_user_text);
        }
        if (stream.has_client_certificate()) {
            return refuse(Rejected::unauthenticated,
                          "it claims to come from a member, but has the certificate of a client");
        }
        if (peers_.cluster().empty()) {
            return refuse(Rejected::unauthenticated,
                          "it comes from a member, but this node runs without --cluster");
        }
        if (std::string const conflict = version_conflict(*hello); !conflict.empty()) {
            stream.write(
                to_frame(Hello{})); // only the versions, so that the other node can log them
            return refuse(Rejected::unauthenticated, conflict);
        }
        if (hello->cluster.view() != peers_.cluster()) {
            return refuse(
                Rejected::unauthenticated,
                fmt::format("it belongs to the cluster '{}', but this node belongs to '{}'",
                            hello->cluster.view(), peers_.cluster()));
        }
        if (hello->node == peers_.self()) {
            return refuse(Rejected::itself,
                          "it comes from this node itself; another member is listed "
                          "with its address");
        }
        if (hello->to != peers_.self() || peers_.self() == 0) {
            return false; // meant for an earlier member with this address
        }
        // Probes are accepted from unknown nodes, because that is how a joining node becomes known.
        return hello->probes || peers_.directory().find(hello->node) != nullptr ||
               refuse(Rejected::unauthenticated, "it does not come from a member");
    }

    // A client that does not get a link still gets a handshake, which tells it why.
    void accept_client(Incoming& incoming, std::unique_ptr<Stream> stream, Hello const& hello)
    {
        LinkConnection connection{std::move(stream), incoming.number, std::move(incoming.reader)};
        Hello reply{.cluster = String(peers_.cluster()), .node = peers_.self()};
        reply.refusal = String(!peers_.admits_other_users && connection.stream->is_from_other_user()
                                   ? other_user_text
                                   : reason_to_refuse_client(hello));
        if (!reply.refusal.is_empty()) {
            peers_.rejections().add(Rejected::unauthenticated,
                                    fmt::format("a client is refused: {}", reply.refusal.view()));
        } else if (hello.link != 0 && reply.node != 0 &&
                   (hello.to == reply.node || hello.to == 0)) {
            if (std::optional<PeerHandle> const peer = peers_.clients().accept(hello, connection)) {
                incoming.role = *peer;
                return;
            }
        }
        reply.has_expired = hello.link != 0;
        incoming.reader = {};
        connection.stream->write(to_frame(reply));
        // The client has asked which node this is, and may now open a link on the same connection.
        if (hello.link == 0 && reply.refusal.is_empty()) {
            unauthenticated_[incoming.number] = std::move(connection.stream);
        }
    }

    std::string reason_to_refuse_client(Hello const& hello) const
    {
        if (std::string conflict = version_conflict(hello); !conflict.empty()) {
            return conflict;
        }
        if (!peers_.on_client_link_event) {
            return "the node accepts no clients";
        }
        if (!hello.cluster.is_empty() && !peers_.cluster().empty() &&
            hello.cluster.view() != peers_.cluster()) {
            return fmt::format("the client wants the cluster '{}', but the node belongs to '{}'",
                               hello.cluster.view(), peers_.cluster());
        }
        if (!hello.resumes && peers_.clients().is_full()) {
            return fmt::format("the node already has {} clients", ClientSlots::max_clients);
        }
        return {};
    }

    void reply_to_probes(Incoming& incoming, bool has_ended)
    {
        auto const& prober = std::get<Incoming::Prober>(incoming.role);
        std::string replies;
        while (std::optional<Frame> const frame = incoming.reader.next()) {
            if (Option<ProbeFrame> const probe = frame->as<ProbeFrame>()) {
                replies += to_frame(peers_.reply_to_probe(prober.node, *probe));
            }
        }
        // A probe can change this node's member id, which closes all probe connections.
        auto const stream = probers_.find(incoming.number);
        if (has_ended || incoming.reader.failed()) {
            probers_.erase(incoming.number);
        } else if (stream != probers_.end() && !replies.empty()) {
            stream->second.has_probed = true;
            stream->second.stream->write(replies);
        }
    }

    Peers& peers_;
    // The streams are keyed by `Incoming::number`.
    std::map<std::uint64_t, std::unique_ptr<Stream>> unauthenticated_;
    std::map<std::uint64_t, ProbeStream> probers_;
    bool is_silence_check_planned_ = false;
};

// -- Peers

Peers::Peers(Runtime& runtime, Net& net, std::string cluster)
    : runtime_(runtime), net_(net), cluster_(std::move(cluster)), rejections_(runtime.log()),
      acceptor_(std::make_unique<PeerAcceptor>(*this))
{
    Peer::add_own_frames(frames_);
    frames_.add<ControlFrame>(&on_control_frame);
    frames_.add<CallCheckFrame>(&on_call_check);
    runtime_.remote_actors = this;
}

Peers::~Peers() = default;

std::string Peers::listen(std::string const& address)
{
    return net_.listen(address, [this](std::unique_ptr<Stream> stream) {
        if (stream != nullptr) {
            acceptor_->accept(std::move(stream));
        }
    });
}

// -- membership

void Peers::begin_as(NodeId self)
{
    acceptor_->close_probe_connections();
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
