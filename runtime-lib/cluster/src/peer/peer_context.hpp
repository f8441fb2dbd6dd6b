#pragma once
// What all parts of one Peer share: its identity, its timers, and the log of refused input.

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include <janus/detail/message/timer.hpp>
#include <janus/mailbox.hpp>
#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "peer/peer_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// PeerTimer wakes a peer or a service once after a delay. Use it only in that cell's turn.
class PeerTimer {
public:
    explicit PeerTimer(Cell& cell) : cell_(cell) {}

    /// Starts the timer, unless it is already running. It runs until `take_fired` returns true.
    void start(Duration delay)
    {
        if (!is_running_) {
            is_running_ = true;
            disarm(timer_);
            arm(timer_, cell_, due_after(cell_, delay));
        }
    }
    void stop()
    {
        is_running_ = false;
        disarm(timer_);
    }
    bool is_running() const noexcept { return is_running_; }
    bool has_fired() const noexcept
    {
        return is_running_ && timer_.fired.load(std::memory_order_acquire);
    }
    /// Returns whether the timer has fired, and in that case allows it to be started again.
    bool take_fired() noexcept
    {
        bool const is_due = has_fired();
        is_running_ = is_running_ && !is_due;
        return is_due;
    }

private:
    Cell& cell_;
    Timer timer_;
    bool is_running_ = false;
};

/// Returns how long to wait before scanning a table of `entries`. The delay grows with the table,
/// so that repeated scans take a small, constant share of the CPU instead of quadratic time.
constexpr Duration scan_delay(std::size_t entries)
{
    return milliseconds(5) + microseconds(static_cast<std::int64_t>(entries));
}

/// Says what kind of input this node has refused.
enum class Rejected : std::uint8_t {
    unauthenticated, // a connection that does not come from a member
    itself,          // a connection from this node itself
    client,          // a client that has broken the rules
    frame,           // a damaged frame or an invalid length
    reply,           // a reply to a call that is not pending
    message_type,    // an unknown message type or revision
    message,         // a message of a known type that cannot be decoded
    receiver         // a receiver that has ended or never existed
};

/// Rejections counts the input from other nodes and unauthenticated peers that this node has
/// refused. Each distinct line is logged only once, so that an attacker cannot flood the log. It is
/// thread-safe.
class Rejections {
public:
    explicit Rejections(Log& log) : log_(log) {}

    /// Counts a rejection and logs `line`, which may contain untrusted text.
    void add(Rejected what, std::string line);
    /// Returns the number of rejections of this kind, including those that were not logged.
    std::uint64_t count(Rejected what);

private:
    struct Kind {
        std::uint64_t count = 0;
        std::set<std::string> logged;
    };

    Log& log_;
    Lock lock_;
    std::array<Kind, static_cast<std::size_t>(Rejected::receiver) + 1> kinds_;
};

/// PeerContext holds what all parts of one Peer share. It does not change after its construction.
struct PeerContext {
    Peers& peers;
    Runtime& runtime;
    Cell& cell;
    PeerHandle const& handle;
    PeerReferences& references;
    NodeId const self; // this node's member id when the peer was created
    NodeId const node; // the other node; see ClientSlots for the id of a peer that serves clients

    /// Returns whether this process is a client.
    bool is_on_client() const noexcept { return is_client_id(self); }
    /// Returns whether this process is a node, and the other side is a client.
    bool serves_client() const noexcept { return is_client_id(node) && !is_on_client(); }
    bool is_client_link() const noexcept { return is_client_id(self | node); }
    /// Returns whether `actor` belongs to a client that this peer no longer serves.
    bool is_of_former_client(Address actor) const;

    /// Returns a description of the other node for the log, such as `node 'a'`.
    std::string describe() const;
    /// Counts a rejection, and logs that the other node sends `what`.
    void reject(Rejected kind, std::string_view what) const;
    /// Resolves the name of an actor on the other node. A grain resolves to its address on that
    /// node, and not to its local cell.
    Address import_remote(ActorName const& name) const;
};

/// Identifies an actor or grain among the receivers of one node, whichever cell `address` names.
inline std::uint64_t receiver_key(Address address) noexcept
{
    return std::uint64_t{address.is_grain() ? 0 : address.number} << 32 | address.generation;
}

} // namespace janus::detail
