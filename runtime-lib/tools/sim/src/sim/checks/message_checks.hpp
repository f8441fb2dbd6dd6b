#pragma once
// The simulator's checks of messages: their order, backpressure, monitors, the promise "not
// executed", and groups.

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "message/observation/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

/// OrderCheck verifies that the messages from one node to one receiver are handled in order,
/// and none twice. A message gets a serial number when it is first seen, and keeps it across any
/// number of nodes. Frames do not carry the number, so an arriving message is recognized by a hash
/// of its bytes.
class OrderCheck {
public:
    explicit OrderCheck(Verdict& verdict) : verdict_(verdict) {}

    /// Returns the serial number of the message, or 0 if it may overtake others.
    std::uint64_t departs(Crossing const& message);
    /// Returns when the message was sent, or nothing if no simulated node has sent it.
    std::optional<std::int64_t> arrives(Crossing const& message);
    /// Call it after the message has arrived.
    std::uint64_t serial_of(Envelope const& envelope) const { return stamps_.at(&envelope).serial; }
    void overtakes(Envelope const& envelope) { stamps_[&envelope] = {}; }
    void takes(Cell& cell, Envelope const& envelope);
    /// Call it for the messages of a node that crashes too.
    void drops(Envelope const& envelope) { stamps_.erase(&envelope); }
    /// Forgets which messages were handled. A failover may undo those turns, and revive a host that
    /// still holds older messages.
    void forget_taken();

private:
    struct Stamp {
        // Points to the last serial handled for this origin and receiver; null if any order is
        // allowed.
        std::uint64_t* last_taken = nullptr;
        std::uint64_t serial = 0;
    };
    struct InFlight {
        std::size_t hash;
        Stamp stamp;
        std::int64_t left;
    };

    // Removes and returns the envelope's stamp, or returns a new stamp if it has none.
    Stamp stamp_of(Envelope const& envelope, NodeId here, std::string const& receiver);

    Verdict& verdict_;
    std::uint64_t serial_ = 0;
    std::unordered_map<Envelope const*, Stamp> stamps_;
    std::map<std::pair<NodeId, std::string>, std::uint64_t> last_taken_;
    std::map<std::tuple<NodeId, NodeId, std::string>, std::list<InFlight>> in_flight_;
};

/// BackpressureCheck verifies that a node that has overfilled a grain's mailbox stops
/// sending to it once it has had time to be notified. Only grains are checked. The senders of a
/// plain actor may be unable to wait, whereas a grain's messages can always stay on the sending
/// node.
class BackpressureCheck {
public:
    explicit BackpressureCheck(Verdict& verdict) : verdict_(verdict) {}

    /// Call it before the message is put into the mailbox. `left` is when the message was sent.
    void arrives(Crossing const& message, std::int64_t left);
    /// Call it after each turn, because even a moment of free capacity allows the senders to
    /// continue.
    void drop_recovered_mailboxes();
    void forget(Runtime const& node);

private:
    struct Overfull {
        NodeId sender;
        Address grain;
        std::int64_t since;
    };

    Verdict& verdict_;
    std::vector<Overfull> overfull_;
};

/// MonitorCheck verifies that a send to a grain is either handled, or fires the monitors that its
/// node had on the grain. It follows the envelopes themselves, so it also notices a loss that the
/// runtime does not report.
class MonitorCheck {
public:
    explicit MonitorCheck(Verdict& verdict) : verdict_(verdict) {}

    /// Begins to follow the new sends in the inbox of a monitored grain.
    void before_turn(Cell& cell);
    void takes(Envelope const& envelope) { held_.erase(&envelope); }
    /// `serial` identifies a message between nodes, and is 0 for one that is dropped.
    void departs(Envelope const& envelope, std::uint64_t serial);
    void arrives(Envelope const& envelope, std::uint64_t serial);
    /// Call it about once a second, while no shard of the store has had a fault for a while.
    void check();
    void forget(Runtime const& node);

    /// The calm time after which a missing message must have fired the monitors.
    static constexpr Duration time_limit = seconds(8);

private:
    struct Send {
        Address grain;              // on the node of the monitors
        std::uint64_t last_monitor; // the number of the newest one
        std::int64_t missing_since = 0;
    };

    Verdict& verdict_;
    std::unordered_map<Envelope const*, Send> held_;
    std::multimap<std::uint64_t, Send> missing_; // by serial
};

/// ExecutionCheck verifies that a handler whose caller is told "not executed" has had no effect. It
/// trusts neither the compiler's proof nor the flag in the request's slot.
class ExecutionCheck {
public:
    explicit ExecutionCheck(Verdict& verdict) : verdict_(verdict) {}

    void takes(Cell& cell, Envelope const& envelope);
    void denies(Cell& cell, ReplySlot const& request);

private:
    // Describes the last message that a cell has taken.
    struct Handler {
        ReplySlot const* request = nullptr; // may dangle
        std::uint32_t generation = 0;
        int executed_asks = 0;
        std::optional<std::string> fields = {}; // a grain's stored fields before the handler
        bool is_large = false;                  // the grain's fields are no longer compared
    };

    /// Adds `change` to `executed_asks` of the handler that has made the request, if there is one.
    void count_for_caller(ReplySlot const& request, int change);

    Verdict& verdict_;
    std::unordered_map<Cell const*, Handler> handlers_;
};

/// GroupCheck verifies that all members of a group receive its messages in one order, and that a
/// member receives a contiguous part of one home's sequence between two gaps.
class GroupCheck {
public:
    explicit GroupCheck(Verdict& verdict) : verdict_(verdict) {}

    /// These three receive the events of the same names from the `SimulationObserver`.
    std::uint64_t home_forwards(Runtime const& node, std::string_view group);
    void member_starts(Runtime const& node, std::uint64_t member);
    void member_receives(Runtime const& node, std::uint64_t member, std::uint64_t stamp);
    /// Forgets a node that has ended, because a later node may get its address.
    void forget(Runtime const& node);

private:
    struct Position {
        std::uint64_t stamp = 0; // of the member's last message
        bool may_skip = true;    // the member has joined or received `Gap` since that message
    };

    Verdict& verdict_;
    // For each stamp, the previous stamp of the same home. Stamps rise with time and begin at 1.
    std::vector<std::uint64_t> previous_{0};
    std::map<std::pair<Runtime const*, std::string>, std::uint64_t> last_stamps_;
    std::map<std::pair<Runtime const*, std::uint64_t>, Position> members_;
};

} // namespace janus::detail
