#pragma once
// How the end of an actor becomes known on other nodes: through monitors and links, and through
// the reports on which `is_alive` and `try_send` rely.

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>

#include "message/node_directory.hpp"
#include "message/signal.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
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

/// ExportedActors lists the local actors that other nodes may send to, because a reference to them
/// has been sent, and the nodes that are notified when such an actor ends. Entries are removed some
/// time after their actors have ended. It is thread-safe.
class ExportedActors {
public:
    /// Makes `find` compare only the number, which is unique in a process. No actor has it.
    static constexpr std::uint32_t any_generation = 0;

    /// Allows other nodes to send to the local actor.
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

/// RemoteLiveness remembers which actors of one other node have ended, for `is_alive` and
/// `try_send`. References are not counted, so it cannot know which entries are still needed. It
/// keeps the most recent entries, and asks the other node again about any other actor. It is
/// thread-safe.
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
    /// Returns true only if the actor's end has been reported and is still remembered.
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

/// RemoteMonitors carries the signals between the actors of this node and those of one other node.
/// It records the monitors and links between them, so that it can fire or remove them all if the
/// other node is lost. Use it only in the peer's turn.
class RemoteMonitors {
public:
    RemoteMonitors(PeerContext const& context, SendQueue& queue) : context_(context), queue_(queue)
    {}

    /// Sends a signal that a local actor has addressed to an actor on the other node.
    void send(Signal& signal);
    /// Responds to such a signal in place of the other node, which is not a member.
    static void refuse(Signal& signal);
    /// Passes a signal from the other node to its local receiver.
    void on_signal(SignalFrame const& frame);
    /// Fires the monitors and links of local actors, and removes those of the other node.
    void on_node_lost();

    /// Returns whether a local actor's monitor with this number waits for the other node.
    bool is_watching(std::uint64_t monitor) const { return watching_.contains(monitor); }
    std::size_t watching_count() const noexcept { return watching_.size(); }
    std::size_t watched_count() const noexcept { return watched_.size(); }
    std::size_t link_count() const noexcept { return links_.size(); }

private:
    struct Monitor {
        Address watcher;
        Address target;
        std::uint64_t remote_number = 0; // set if the watcher is on the other node
    };
    struct ActorLink {
        Address here;
        Address there;
    };
    using LinkKey = std::pair<std::uint64_t, std::uint64_t>;

    static LinkKey key_of(Address here, Address there)
    {
        return {receiver_key(here), receiver_key(there)};
    }
    void send_frame(SignalFrame::What what, Signal const& signal, std::uint64_t monitor = 0);
    void send_down(Signal const& signal);
    void on_lost_message(Signal const& lost);
    void send_noproc(SignalFrame::What what, SignalFrame const& request);
    void on_monitor(SignalFrame const& frame, Address target, Address watcher);
    void on_demonitor(std::uint64_t remote_number);
    void on_down(SignalFrame const& frame);

    PeerContext const& context_;
    SendQueue& queue_;
    // Each node numbers monitors itself, and frames carry the number from the watcher's node.
    std::map<std::uint64_t, Monitor> watching_;            // with remote targets, by local number
    std::map<std::uint64_t, Monitor> watched_;             // with local targets, by local number
    std::map<std::uint64_t, std::uint64_t> local_numbers_; // of `watched_`, by remote number
    std::map<LinkKey, ActorLink> links_;
};

} // namespace janus::detail
