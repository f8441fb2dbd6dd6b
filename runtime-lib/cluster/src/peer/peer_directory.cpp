#include "peer/peer_directory.hpp"

#include <utility>

#include "actor/lifecycle.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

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
