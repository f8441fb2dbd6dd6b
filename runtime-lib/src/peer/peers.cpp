#include "peer/peers.hpp"

#include <utility>

#include "actor/lifecycle.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

// A stream that somebody has opened. It belongs to no peer until its hello has come.
struct Peers::Greeting {
    std::uint64_t const number;
    FrameReader reader{};
    Cell* peer = nullptr; // once it is known
};

Peers::Peers(Runtime& runtime, Net& net, Self self)
    : runtime_(runtime), net_(net), self_(std::move(self)), rejections_(runtime.log())
{
    net_.listen(self_.address,
                [this](std::unique_ptr<Stream> stream) { accept(std::move(stream)); });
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
        Cell& cell = open_cell(runtime_.allocate_unused_cell());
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
        if (!ways_.contains(node) && ways_.size() >= members_ + most_unknown) {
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
    if (is_elsewhere(actor)) {
        LockGuard const guard(lock_);
        for (auto const& [node, way] : ways_) {
            if (way.cell == actor.cell) {
                return node;
            }
        }
    }
    return self_.id;
}

void Peers::joined(NodeId node, std::string const& address)
{
    ++members_;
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
    auto const greeting = std::make_shared<Greeting>(Greeting{new_stream()});
    Stream& accepted = *(strangers_[greeting->number] = std::move(stream));
    accepted.read([this, greeting](std::string_view piece) { greet(*greeting, piece); });
}

Cell* Peers::member_of(Option<Hello> const& hello)
{
    auto const refuse = [this](Rejected what, std::string const& reason) {
        rejections_.add(what, "a connection is refused: " + reason);
        return nullptr;
    };
    if (hello.is_none()) {
        return refuse(Rejected::stranger, "it does not come from a Janus node");
    }
    if (hello->version != Hello{}.version) {
        return refuse(Rejected::stranger, "it speaks version " + std::to_string(hello->version) +
                                              ", this node " + std::to_string(Hello{}.version));
    }
    if (hello->cluster.view() != self_.cluster) {
        return refuse(Rejected::stranger, "it belongs to the cluster '" + hello->cluster.to_std() +
                                              "', this node to '" + self_.cluster + "'");
    }
    if (hello->node == self_.id) {
        return refuse(Rejected::itself, "it comes from this node itself; another member is listed "
                                        "with the address '" +
                                            self_.address + "'");
    }
    Cell* const peer = known(hello->node);
    return peer != nullptr ? peer : refuse(Rejected::stranger, "it comes from no member");
}

void Peers::greet(Greeting& greeting, std::string_view piece)
{
    if (greeting.peer != nullptr) {
        post_to_peer(*greeting.peer, [number = greeting.number, bytes = std::string(piece)](
                                         Peer& peer) { peer.read(number, bytes); });
        return;
    }
    greeting.reader.add(piece);
    std::optional<Frame> const first = greeting.reader.next();
    if (!first && !greeting.reader.failed() && !piece.empty()) {
        return;
    }
    auto const accepted = std::make_shared<std::unique_ptr<Stream>>(
        std::move(strangers_.extract(greeting.number).mapped()));
    Option<Hello> const hello = first ? first->as<Hello>() : Option<Hello>();
    // A connection may end at any time, which is nobody's fault.
    greeting.peer = piece.empty() ? nullptr : member_of(hello);
    if (greeting.peer == nullptr) {
        return;
    }
    post_to_peer(*greeting.peer, [accepted, number = greeting.number, hello = *hello,
                                  rest = greeting.reader.rest()](Peer& peer) {
        peer.accepted(std::move(*accepted), number, hello);
        if (!rest.empty()) { // which would be the end of the stream
            peer.read(number, rest);
        }
    });
}

} // namespace janus::detail
