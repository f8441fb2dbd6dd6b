#pragma once
// PeerDirectory creates the peers of this node, and finds them by their node or by their cell. A
// peer is never removed, because references to remote actors may point to its cell forever. It is
// thread-safe.

#include <array>
#include <atomic>
#include <deque>
#include <map>
#include <vector>

#include "message/node_directory.hpp"
#include "peer/peer_references.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class PeerDirectory {
public:
    struct Entry {
        Entry(Peers& peers, NodeId its_node) : node(its_node), references(peers, node, handle) {}

        NodeId const node;
        PeerHandle handle;
        PeerReferences references;
        Entry const* next_in_bucket = nullptr;
    };

    explicit PeerDirectory(Peers& peers) : peers_(peers) {}

    /// Returns this node's member id, or 0 if it has none yet.
    NodeId self() const noexcept { return self_.load(); }
    /// Sets this node's member id, and returns the peers of the former id, which no node maps to
    /// any more.
    std::vector<Entry const*> begin_as(NodeId self);

    /// Returns the node's peer, and creates it if necessary.
    Entry const& of(NodeId node);
    /// Works like `of` for a node that a message names. Returns null once messages have named too
    /// many unknown nodes.
    Entry const* of_named(NodeId node);
    /// Makes `of` create a new peer if the node's present one is lost. Only a client does that,
    /// because it can lose the link to a node that is still a member.
    void forget_if_lost(NodeId node);
    /// Returns the node's peer, or null if there is none yet.
    Entry const* find(NodeId node) const;
    /// Returns the peer that lives in the cell. It takes no lock, because every message needs it.
    Entry const& of(Cell const& cell) const noexcept;
    /// Calls `visit` for the peers of the present member id. It must not use this directory.
    template <class F> void for_each(F visit) const
    {
        LockGuard const guard(lock_);
        for (auto const& [node, entry] : by_node_) {
            visit(*entry);
        }
    }

private:
    static constexpr std::size_t bucket_count = 2'048; // keeps chains short with many clients

    static std::size_t bucket_of(Cell const& cell) noexcept
    {
        return reinterpret_cast<std::uintptr_t>(&cell) / sizeof(Cell) % bucket_count;
    }

    Peers& peers_;
    std::atomic<NodeId> self_{0};
    // A hash table with chaining. An entry is complete before it is linked, and is never unlinked.
    std::array<std::atomic<Entry const*>, bucket_count> by_cell_{};
    mutable Lock lock_;
    std::deque<Entry> entries_;
    std::map<NodeId, Entry const*> by_node_;
    std::size_t named_count_ = 0; // peers created only because a message named them
};

} // namespace janus::detail
