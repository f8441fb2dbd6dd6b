#include "peer/peers.hpp"

#include <utility>

#include "actor/lifecycle.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

// A stream that somebody has opened. It belongs to no peer until its hello has come.
struct Peers::Greeting {
    std::uint64_t const number;
    FrameReader reader{};
    Cell* peer = nullptr;           // once it is known
    std::optional<NodeId> prober{}; // instead
    bool has_probed = false;        // since it was last looked at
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
    for (auto const& [node, way] : former_ways_.emplace_back(std::exchange(ways_, {}))) {
        post_to_peer(*way.cell, [](Peer& peer) { peer.lost(); });
    }
}

void Peers::tell(Address grain, GrainNote note)
{
    post_to_peer(*grain.cell,
                 [grain, note = std::move(note)](Peer& peer) { peer.tell(grain, note); });
}

void Peers::keep_until_confirmed(Cell& way, std::shared_ptr<void const> token)
{
    post_to_peer(way, [token = std::move(token)](Peer& peer) { peer.keep_until_confirmed(token); });
}

void Peers::send_timer(Address grain, SuspendedTimer timer)
{
    post_to_peer(*grain.cell, [this, grain, timer = std::move(timer)](Peer& peer) mutable {
        peer.send_message(grain, timer.envelope.release(),
                          std::max<std::int64_t>(timer.due - runtime_.elapsed_milliseconds(), 0));
    });
}

void Peers::bequeath(Address grain, OwnedEnvelope message)
{
    post_to_peer(*grain.cell, [grain, message = std::move(message)](Peer& peer) mutable {
        peer.send_message(grain, message.release(), MessageHead::overdue);
    });
}

Cell* Peers::known(NodeId node)
{
    LockGuard const guard(lock_);
    auto const found = ways_.find(node);
    return found == ways_.end() ? nullptr : found->second.cell;
}

Cell& Peers::way_to(NodeId node)
{
    LockGuard const guard(lock_);
    Way& way = ways_[node];
    if (way.cell == nullptr) {
        Cell& cell = open_cell(runtime_.allocate_unused_cell(runtime_.new_number()));
        cell.owner.store(Owner::peer, std::memory_order_relaxed);
        way.cell = &cell;
        way.references = std::make_unique<PeerReferences>(*this, cell);
        cell.body = new Peer(cell, *this, node, *way.references);
        runtime_.ready(cell);
    }
    return *way.cell;
}

Cell* Peers::way_to_named(NodeId node)
{
    constexpr std::size_t most_unknown = 1'024;
    {
        LockGuard const guard(lock_);
        if (!ways_.contains(node) && named_++ >= most_unknown) {
            return nullptr;
        }
    }
    return &way_to(node);
}

std::map<NodeId, Peer const*> Peers::all()
{
    LockGuard const guard(lock_);
    std::map<NodeId, Peer const*> peers;
    for (auto const& [node, way] : ways_) {
        peers.emplace(node, static_cast<Peer const*>(way.cell->body));
    }
    return peers;
}

NodeId Peers::home_of(Address actor) noexcept
{
    return is_elsewhere(actor) ? static_cast<Peer*>(actor.cell->body)->node() : self();
}

void Peers::joined(NodeId node, std::string const& address)
{
    post_to_peer(way_to(node), [address](Peer& peer) { peer.joined(address); });
}

void Peers::lost(NodeId node)
{
    post_to_peer(way_to(node), [](Peer& peer) { peer.lost(); });
}

void Peers::accept(std::unique_ptr<Stream> stream)
{
    constexpr std::size_t most_strangers = 256;
    if (strangers_.size() == most_strangers) {
        rejections_.add(Rejected::stranger, "a connection is closed: it has not said hello");
        strangers_.erase(strangers_.begin());
    }
    auto const greeting = std::make_shared<Greeting>(Greeting{new_number()});
    Stream& accepted = *(strangers_[greeting->number] = std::move(stream));
    close_when_silent(greeting);
    accepted.read([this, greeting](std::string_view piece) { greet(*greeting, piece); });
}

// Nothing else would tell that the machine at its other end has gone.
void Peers::close_when_silent(std::weak_ptr<Greeting> open)
{
    net_.after(10'000, [this, open] {
        if (auto const greeting = open.lock();
            greeting && std::exchange(greeting->has_probed, false)) {
            close_when_silent(open);
        } else if (greeting) {
            strangers_.erase(greeting->number);
            probers_.erase(greeting->number);
        }
    });
}

bool Peers::is_welcome(Option<Hello> const& hello)
{
    auto const refuse = [this](Rejected what, std::string const& reason) {
        rejections_.add(what, "a connection is refused: " + reason);
        return false;
    };
    if (hello.is_none()) {
        return refuse(Rejected::stranger,
                      "it does not come from a Janus node, or only that one has --tls");
    }
    if (std::string const conflict = version_conflict(*hello); !conflict.empty()) {
        return refuse(Rejected::stranger, conflict);
    }
    if (hello->cluster.view() != cluster_) {
        return refuse(Rejected::stranger, "it belongs to the cluster '" + hello->cluster.to_std() +
                                              "', this node to '" + cluster_ + "'");
    }
    if (hello->node == self()) {
        return refuse(Rejected::itself, "it comes from this node itself; another member is listed "
                                        "with its address");
    }
    if (hello->to != self() || self() == 0) {
        return false; // for who had the address before
    }
    // It is by its probes that a newcomer becomes known.
    return hello->probes || known(hello->node) != nullptr ||
           refuse(Rejected::stranger, "it comes from no member");
}

void Peers::answer_probes(Greeting& greeting, bool has_ended)
{
    greeting.reader.allow(FrameReader::most_of_probe);
    std::string answers;
    while (std::optional<Frame> const frame = greeting.reader.next()) {
        if (Option<ProbeFrame> const probe = frame->as<ProbeFrame>()) {
            greeting.has_probed = true;
            answers += to_frame(answer_probe(*greeting.prober, *probe));
        }
    }
    if (has_ended || greeting.reader.failed()) {
        probers_.erase(greeting.number);
    } else {
        probers_.at(greeting.number)->write(answers);
    }
}

void Peers::greet(Greeting& greeting, std::string_view piece)
{
    if (greeting.peer != nullptr) {
        post_to_peer(*greeting.peer, [number = greeting.number, bytes = std::string(piece)](
                                         Peer& peer) { peer.read(number, bytes); });
        return;
    }
    greeting.reader.add(piece);
    if (greeting.prober) {
        return answer_probes(greeting, piece.empty());
    }
    std::optional<Frame> const first = greeting.reader.next();
    if (!first && !greeting.reader.failed() && !piece.empty()) {
        return;
    }
    auto const accepted = std::make_shared<std::unique_ptr<Stream>>(
        std::move(strangers_.extract(greeting.number).mapped()));
    Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
    // A connection may end at any time, which is nobody's fault.
    if (piece.empty() || !is_welcome(hello)) {
        return;
    }
    if (hello->probes) {
        greeting.prober = hello->node;
        probers_[greeting.number] = std::move(*accepted);
        return answer_probes(greeting, false);
    }
    greeting.peer = known(hello->node);
    post_to_peer(*greeting.peer, [accepted, number = greeting.number, hello = *hello,
                                  rest = greeting.reader.rest()](Peer& peer) {
        peer.accepted(std::move(*accepted), number, hello);
        if (!rest.empty()) { // which would be the end of the stream
            peer.read(number, rest);
        }
    });
}

} // namespace janus::detail
