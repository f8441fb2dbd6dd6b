// PeerReferences translates between addresses and the ActorNames in frames. The address of a remote
// actor points to the cell of its peer, which PeerDirectory supplies.

#include "peer/peer_directory.hpp"

#include <fmt/format.h>

#include "actor/lifecycle.hpp"
#include "message/grain_directory.hpp"
#include "message/node_directory.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

bool is_local_plain_actor(Address actor) noexcept
{
    return !actor.is_grain() && !is_elsewhere(actor);
}

} // namespace

// -- references in messages

std::uint64_t PeerReferences::this_node() const noexcept
{
    return peers_.self();
}

ActorName PeerReferences::identify(Address actor) const
{
    ActorName name;
    GrainDirectory* const grains = peers_.runtime().grains; // null late in the shutdown
    if (actor.is_grain() && grains != nullptr) {
        GrainName const grain = grains->name_of(actor.generation);
        name.type = String(grain.type);
        name.key = Bytes(std::string_view(grain.key));
    } else if (!actor.is_grain()) {
        name.number = actor.number;
        name.generation = actor.generation;
        name.node = peers_.home_of(actor);
    }
    // The generation in the address of a client's actor has a meaning only on this node. The client
    // ignores the generation in the name, which therefore only has to be a valid one.
    if (is_client_id(name.node) && is_elsewhere(actor)) {
        name.generation = 1;
        if (peers_.directory().of(*actor.cell).handle.peer->context().is_of_former_client(actor)) {
            return {};
        }
    }
    return name;
}

ActorName PeerReferences::name_of(Address actor)
{
    if (is_local_plain_actor(actor)) {
        peers_.exported().add(actor);
    }
    return identify(actor);
}

ActorName PeerReferences::export_actor(Address actor)
{
    report_end_of(actor);
    return identify(actor);
}

void PeerReferences::report_end_of(Address actor)
{
    if (is_local_plain_actor(actor) && !peers_.exported().add_for(actor, node_)) {
        send_ended(actor);
    }
}

void PeerReferences::send_ended(Address actor) const
{
    EndedFrame const frame{{peers_.self(), actor.number, actor.generation, {}, {}}};
    handle_.post([frame](Peer& peer) {
        if (peer.is_member()) {
            peer.queue().send_after_all(BulkLane::unordered, to_frame(frame));
        }
    });
}

void PeerReferences::report_unsent_reply(std::string_view reason)
{
    peers_.runtime().warn(fmt::format("a reply cannot leave this node: {}", reason));
}

Address PeerReferences::import_actor(ActorName const& name, Protocols const& protocols)
{
    if (!name.type.is_empty()) {
        return peers_.runtime().grains->find(name.type.view(), std::string(name.key.view()),
                                             protocols);
    }
    // No actor has such a generation, and it would be mistaken for a local grain or a peer.
    if (name.number == 0 || name.generation == peer_generation ||
        (name.generation & grain_generation) != 0) {
        return {};
    }
    return import_plain_actor(name, protocols);
}

// A client cannot make this node create a peer by naming an unknown node or client.
Address PeerReferences::import_plain_actor(ActorName const& name, Protocols const& protocols)
{
    bool const is_on_client = is_client_id(peers_.self());
    bool const is_from_client = is_client_id(node_);
    if (name.node == peers_.self()) {
        return peers_.exported().find(
            name.number, is_on_client ? ExportedActors::any_generation : name.generation,
            protocols);
    }
    if (is_client_id(name.node) && !is_on_client) {
        return peers_.clients().find_actor(name.node, name.number, !is_from_client);
    }
    PeerDirectory::Entry const* const home = is_from_client
                                                 ? peers_.directory().find(name.node)
                                                 : peers_.directory().of_named(name.node);
    return home != nullptr ? Address{home->handle.cell, name.generation, name.number} : Address{};
}

void PeerReferences::call_opened(std::uint64_t call, ReplySlot& slot)
{
    handle_.peer->calls().open_incoming(call, slot);
    if (is_client_id(node_)) {
        request_opened();
    }
}

void PeerReferences::call_closed() noexcept
{
    if (is_client_id(node_)) {
        request_closed();
    }
}

void PeerReferences::send_reply(std::uint64_t call, EncodedReply reply) noexcept
{
    // The destructor of an actor may reply after the peer has been destroyed.
    if (reply.bytes.size() >= EncodedReply::large_size && is_elsewhere({handle_.cell})) {
        return send_large_reply(call, std::move(reply));
    }
    handle_.post([call, reply = std::move(reply)](Peer& peer) mutable {
        peer.send_reply(call, std::move(reply));
    });
}

// Unlike a send, a reply pauses no actor, so hundreds of callers could each leave a copy of one
// large value in the queue. Behind a full link, a reply therefore waits as its value.
void PeerReferences::send_large_reply(std::uint64_t call, EncodedReply reply)
{
    Backpressure& backpressure = handle_.peer->backpressure();
    bool const must_wait = backpressure.queued_bytes() >= ClusterThresholds::send_window_bytes();
    if (!must_wait) {
        has_dropped_reply_.store(false);
    } else if (peers_.runtime().is_memory_exhausted.load()) {
        if (!has_dropped_reply_.exchange(true)) {
            report_unsent_reply("it is large, the link is full, and the memory is exhausted; see "
                                "--memory-limit-mb");
        }
        return send_error(call, AskError{AskError::NoReply{}}, *this);
    }
    std::size_t const size = reply.bytes.size();
    auto const post = [&](auto content) {
        backpressure.count_posted(size);
        handle_.post([call, size, content = std::move(content)](Peer& peer) mutable {
            peer.backpressure().count_arrived(size);
            peer.send_reply(call, std::move(content));
        });
    };
    if (!must_wait || !reply.encode_again) {
        return post(std::move(reply));
    }
    post(LazyFrame{to_frame(ReplyFrame{call, Bytes(reply.bytes)}).size(),
                   [call, encode = std::move(reply.encode_again)] {
                       return to_frame(ReplyFrame{call, Bytes(encode())});
                   }});
}

std::int64_t PeerReferences::elapsed_milliseconds() noexcept
{
    return peers_.runtime().elapsed_milliseconds();
}

// -- the directory

std::vector<PeerDirectory::Entry const*> PeerDirectory::begin_as(NodeId self)
{
    LockGuard const guard(lock_);
    self_.store(self);
    std::vector<Entry const*> former;
    for (auto const& [node, entry] : std::exchange(by_node_, {})) {
        former.push_back(entry);
    }
    return former;
}

PeerDirectory::Entry const& PeerDirectory::of(NodeId node)
{
    LockGuard const guard(lock_);
    if (auto const found = by_node_.find(node); found != by_node_.end()) {
        return *found->second;
    }
    Runtime& runtime = peers_.runtime();
    Cell& cell = open_cell(runtime.allocate_unused_cell(runtime.new_number()));
    Entry& entry = entries_.emplace_back(peers_, node);
    auto* const peer =
        new Peer({peers_, runtime, cell, entry.handle, entry.references, self(), node});
    cell.body = peer; // the cell owns its body
    entry.handle = {&cell, peer};
    entry.next_in_bucket = by_cell_[bucket_of(cell)].load(std::memory_order_relaxed);
    by_cell_[bucket_of(cell)].store(&entry, std::memory_order_release);
    by_node_.emplace(node, &entry);
    runtime.ready(cell);
    return entry;
}

PeerDirectory::Entry const* PeerDirectory::of_named(NodeId node)
{
    // Peers are never destroyed, so this bounds the memory that invented names can take.
    constexpr std::size_t max_unknown_nodes = 1'024;
    {
        LockGuard const guard(lock_);
        if (!by_node_.contains(node) && named_count_++ >= max_unknown_nodes) {
            return nullptr;
        }
    }
    return &of(node);
}

void PeerDirectory::forget_if_lost(NodeId node)
{
    LockGuard const guard(lock_);
    auto const found = by_node_.find(node);
    if (found != by_node_.end() && is_node_lost({found->second->handle.cell})) {
        by_node_.erase(found);
    }
}

PeerDirectory::Entry const* PeerDirectory::find(NodeId node) const
{
    LockGuard const guard(lock_);
    auto const found = by_node_.find(node);
    return found == by_node_.end() ? nullptr : found->second;
}

PeerDirectory::Entry const& PeerDirectory::of(Cell const& cell) const noexcept
{
    Entry const* entry = by_cell_[bucket_of(cell)].load(std::memory_order_acquire);
    while (entry != nullptr && entry->handle.cell != &cell) {
        entry = entry->next_in_bucket;
    }
    JANUS_ASSERT(entry != nullptr);
    return *entry;
}

} // namespace janus::detail
