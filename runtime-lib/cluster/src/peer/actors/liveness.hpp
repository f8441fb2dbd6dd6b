#pragma once
// Tracks the ends of actors across nodes: whom this node must notify about its own actors, and
// what it has been told about those of another node.

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <unordered_map>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>

#include "message/node_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// A set of nodes in one word, which may report nodes that were never added.
class NodeFilter {
public:
    void add(NodeId node) noexcept { bits_ |= bit_of(node); }
    bool may_contain(NodeId node) const noexcept { return (bits_ & bit_of(node)) != 0; }
    bool is_empty() const noexcept { return bits_ == 0; }

private:
    static std::uint64_t bit_of(NodeId node) noexcept { return std::uint64_t{1} << node % 64; }

    std::uint64_t bits_ = 0;
};

/// Returns whether a local plain actor has ended and will not be restarted. In contrast, `is_alive`
/// is also false for a moment while a supervised actor stops. A null address counts as ended.
bool has_ended_for_good(Address actor) noexcept;

// ExportedActors lists the local actors that other nodes may send to, because a reference to them
// has been sent, and the nodes that are notified when such an actor ends. Entries are removed some
// time after their actors have ended. It is thread-safe.
class ExportedActors {
public:
    /// Makes `find` compare only the number, which is unique in a process. No actor has it.
    static constexpr std::uint32_t any_generation = 0;

    void add(Address actor);
    /// Works like `add`, and records that `holder` is to be notified when the actor ends. Returns
    /// false if the actor has already ended, in which case the caller must notify the holder.
    bool add_for(Address actor, NodeId holder);
    /// Removes and returns the nodes to notify. Call it after the actor's mailbox has been closed.
    NodeFilter take_holders(Address actor);
    /// Returns a null address if the actor was not exported or does not accept all of `protocols`.
    Address find(std::uint32_t number, std::uint32_t generation, Protocols const& protocols);

private:
    struct Entry {
        Address actor;
        ActorKind const* kind;
        NodeFilter holders{};
    };

    // These two require the lock.
    Entry& entry_for(Address actor);
    NodeFilter clear_holders(Entry& entry);
    std::atomic<std::uint32_t>& held_count(Address actor) noexcept
    {
        return held_counts_[actor.number % held_counts_.size()];
    }

    // Counts the entries that have holders, by a hash of their number. Every actor that ends looks
    // here first, so that most of them need no lock.
    std::array<std::atomic<std::uint32_t>, 4'096> held_counts_{};
    Lock lock_;
    std::unordered_map<std::uint32_t, Entry> actors_; // by number
    std::size_t next_sweep_ = 64;
};

// RemoteLiveness remembers which actors of one other node have ended, for `is_alive` and
// `try_send`. References are not counted, so it cannot know which entries are still needed. It
// keeps the most recent entries, and asks the other node again about any other actor. It is
// thread-safe.
class RemoteLiveness {
public:
    enum class Status : std::uint8_t {
        unknown, // the other node may not report the actor's end unless it is asked to
        watched, // the other node will report the actor's end
        ended
    };

    /// Returns the actor's status. An `unknown` actor becomes `watched`, so the caller must ask the
    /// other node to report its end.
    Status watch(Address actor);
    bool has_ended(Address actor) const;
    void set_ended(Address actor);
    void clear();

private:
    // Requires the lock.
    Status& entry_for(Address actor);

    std::atomic<bool> has_any_ended_{false};
    mutable Lock lock_;
    std::unordered_map<std::uint64_t, Status> statuses_; // by `receiver_key`
    std::deque<std::uint64_t> keys_;                     // the oldest first
};

} // namespace janus::detail
