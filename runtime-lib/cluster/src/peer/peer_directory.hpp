#pragma once
// Finds the peer of a node or of a cell, and names the actors that are reached through it.

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "message/node_directory.hpp"
#include "message/signal.hpp"
#include "seams/lock.hpp"
#include "wire/references.hpp"

namespace janus::detail {

class Peer;

/// The generation of a peer's own cell. No actor has this generation, so a reference to a remote
/// actor never matches the peer itself.
inline constexpr std::uint32_t peer_generation = 0;

/// PeerHandle lets any thread run code in a peer's turn. It is small and copyable, and is safe to
/// use after the peer has been destroyed, in which case the code does not run.
struct PeerHandle {
    Cell* cell = nullptr;
    Peer* peer = nullptr;

    /// Runs `work(peer)` in the peer's turn, after everything that was sent to the peer before.
    template <class F> void post(F work) const
    {
        auto call = make_call([to = peer, work = std::move(work)](Cell&) mutable { work(*to); });
        post_call(Address{cell, peer_generation, 0}, std::move(call));
    }
};

class Peers;

/// PeerReferences names actors and calls in the messages to and from one other node. It outlives
/// the local actors, because any of them may hold a `Reply` to a remote caller until it ends.
class PeerReferences final : public ReferenceTable {
public:
    /// `handle` leads to the peer for `node`, and must outlive this object.
    PeerReferences(Peers& peers, NodeId node, PeerHandle const& handle)
        : peers_(peers), node_(node), handle_(handle)
    {}

    /// Returns the actor's name, and allows the other node to send to it. Unlike `export_actor`, it
    /// is for names that do not reach the program, so the actor's end is not reported.
    ActorName name_of(Address actor);
    /// Ensures that the other node is notified when the actor ends, if it is a local plain actor.
    void report_end_of(Address actor);
    /// Notifies the other node that a local actor has ended.
    void send_ended(Address actor) const;

    /// Counts the requests of a client whose reply has yet to be sent through this table. A large
    /// request counts as several; see `weight_of_request`.
    void request_opened(std::size_t weight = 1) noexcept { open_requests_ += weight; }
    void request_closed(std::size_t weight = 1) noexcept { open_requests_ -= weight; }
    std::size_t open_requests() const noexcept { return open_requests_.load(); }

    // -- ReferenceTable

    std::uint64_t this_node() const noexcept override;
    ActorName export_actor(Address actor) override;
    std::uint64_t new_call() override { return next_call_.fetch_add(1, std::memory_order_relaxed); }
    void report_unsent_reply(std::string_view reason) override;
    Address import_actor(ActorName const& name, Protocols const& protocols) override;
    void call_opened(std::uint64_t call, ReplySlot& slot) override;
    void call_closed() noexcept override;
    void send_reply(std::uint64_t call, EncodedReply reply) noexcept override;
    std::int64_t elapsed_milliseconds() noexcept override;

private:
    ActorName identify(Address actor) const;
    Address import_plain_actor(ActorName const& name, Protocols const& protocols);
    void send_large_reply(std::uint64_t call, EncodedReply reply);

    Peers& peers_;
    NodeId const node_;
    PeerHandle const& handle_;
    std::atomic<std::uint64_t> next_call_{1};
    std::atomic<std::size_t> open_requests_{0};
    std::atomic<bool> has_dropped_reply_{false}; // since the link last had capacity
};

/// PeerDirectory creates the peers of this node, and finds them by their node or by their cell. A
/// peer is never removed, because references to remote actors may point to its cell forever. It is
/// thread-safe.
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
    /// Calls `visit` for the peers of the present member id. `visit` must not use this directory.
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
