#pragma once
// OrderCheck verifies that the messages from one node to one receiver are handled in order,
// and none twice. A message gets a serial number when it is first seen, and keeps it across any
// number of nodes. Frames do not carry the number, so an arriving message is recognized by a hash
// of its bytes.

#include <list>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>

#include "message/observation/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class OrderCheck {
public:
    explicit OrderCheck(Verdict& verdict) : verdict_(verdict) {}

    // Returns the serial number of the message, or 0 if it may overtake others.
    std::uint64_t departs(Crossing const& message);
    // Returns when the message was sent, or nothing if no simulated node has sent it.
    std::optional<std::int64_t> arrives(Crossing const& message);
    // Call it after the message has arrived.
    std::uint64_t serial_of(Envelope const& envelope) const { return stamps_.at(&envelope).serial; }
    void overtakes(Envelope const& envelope) { stamps_[&envelope] = {}; }
    void takes(Cell& cell, Envelope const& envelope);
    // It is also called for the messages of a node that crashes.
    void drops(Envelope const& envelope) { stamps_.erase(&envelope); }
    // Forgets which messages were handled. A failover may undo those turns, and revive a host that
    // still holds older messages.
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

} // namespace janus::detail
