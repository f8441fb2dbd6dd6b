#include "peer/client_slots.hpp"

#include <algorithm>
#include <utility>

#include "peer/peer.hpp"

namespace janus::detail {

// Everything is posted to a peer under the lock, so that the peer cannot have passed to another
// client by the time that it runs the work.
std::optional<PeerHandle> ClientSlots::accept(Hello const& hello, LinkConnection& connection)
{
    LockGuard const guard(lock_);
    Slot* slot = find(hello.node);
    std::uint64_t const known_link = slot != nullptr ? slot->link : 0;
    if (hello.link < known_link || (hello.resumes && hello.link != known_link)) {
        return std::nullopt;
    }
    if (known_link != 0 && known_link != hello.link) {
        slot->entry->handle.post([](Peer& peer) { peer.lost(); }); // the client has given it up
        slot = nullptr;
    }
    slot = slot != nullptr ? slot : add(hello.node);
    if (slot == nullptr) {
        return std::nullopt;
    }
    slot->link = hello.link;
    slot->entry->handle.post([moved = std::move(connection), copy = hello](Peer& peer) mutable {
        peer.link().on_accepted(std::move(moved), std::move(copy));
    });
    return slot->entry->handle;
}

bool ClientSlots::is_full() const
{
    LockGuard const guard(lock_);
    return slots_.size() >= max_clients;
}

Address ClientSlots::find_actor(NodeId client, std::uint32_t number, bool expects_client)
{
    LockGuard const guard(lock_);
    Slot const* slot = find(client);
    // Links that nothing may ever connect to must leave capacity for real clients.
    if (slot == nullptr && expects_client && slots_.size() < max_clients / 2) {
        slot = add(client);
    }
    return slot != nullptr ? Address{slot->entry->handle.cell, slot->generation, number}
                           : Address{};
}

NodeId ClientSlots::client_of(Address actor) const
{
    LockGuard const guard(lock_);
    auto const found = slots_.find(actor.cell);
    bool const is_current = found != slots_.end() && found->second.generation == actor.generation;
    return is_current ? found->second.client : 0;
}

NodeId ClientSlots::client_in(Cell const& peer) const
{
    LockGuard const guard(lock_);
    auto const found = slots_.find(&peer);
    return found != slots_.end() ? found->second.client : 0;
}

void ClientSlots::release(Cell const& peer)
{
    LockGuard const guard(lock_);
    auto const released = slots_.extract(&peer);
    if (released.empty()) {
        return;
    }
    // The client may already have a newer link.
    if (auto const cell = cells_.find(released.mapped().client);
        cell != cells_.end() && cell->second == &peer) {
        cells_.erase(cell);
    }
    free_.push_back(released.mapped().entry);
}

void ClientSlots::clear()
{
    LockGuard const guard(lock_);
    slots_.clear();
    cells_.clear();
    free_.clear();
}

ClientSlots::Slot* ClientSlots::find(NodeId client)
{
    auto const cell = cells_.find(client);
    return cell != cells_.end() ? &slots_.at(cell->second) : nullptr;
}

ClientSlots::Slot* ClientSlots::add(NodeId client)
{
    if (slots_.size() >= max_clients) {
        return nullptr;
    }
    PeerDirectory::Entry const& entry = take_free_peer();
    // The result is neither the generation of a peer nor that of a grain.
    last_generation_ = last_generation_ % (grain_generation - 1) + 1;
    Cell* const cell = entry.handle.cell;
    cells_[client] = cell;
    entry.handle.post([](Peer& peer) { peer.begin_next_client(); });
    return &slots_.emplace(cell, Slot{&entry, client, last_generation_}).first->second;
}

// A peer is not reused while the program holds a `Reply` of its last client, because that reply
// would go to the next client.
PeerDirectory::Entry const& ClientSlots::take_free_peer()
{
    constexpr std::size_t max_candidates = 8; // keeps the search short if many replies are held
    for (std::size_t left = std::min(free_.size(), max_candidates); left > 0; --left) {
        PeerDirectory::Entry const* const entry = free_.front();
        free_.pop_front();
        if (entry->references.open_requests() == 0) {
            entry->handle.cell->phase.store(Phase::running); // see `is_node_lost`
            return *entry;
        }
        free_.push_back(entry);
    }
    return directory_.of(client_id_bit | ++peer_count_);
}

} // namespace janus::detail
