#pragma once
// OrderCheck, invariant 6: what one node sends to one receiver is taken in order, and nothing
// twice. A message gets a serial number when it is first seen, and keeps that over any number of
// borders. The number is in no frame: a message that arrives is known by its bytes.

#include <list>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>

#include "message/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class OrderCheck {
public:
    explicit OrderCheck(Verdict& verdict) : verdict_(verdict) {}

    void departs(Crossing const& message);
    // When it has left; nothing if no simulated node has sent it.
    std::optional<std::int64_t> arrives(Crossing const& message);
    void overtakes(Envelope const& envelope) { stamps_[&envelope] = {}; }
    void takes(Cell& cell, Envelope const& envelope);
    // Also when its node crashes.
    void drops(Envelope const& envelope) { stamps_.erase(&envelope); }
    // A failover may undo the turns that took them, and revive a host that has older ones.
    void forget_taken();

private:
    struct Stamp {
        std::uint64_t* last_taken = nullptr; // of its origin, by its receiver; null: in any order
        std::uint64_t serial = 0;
    };
    struct UnderWay {
        std::size_t hash;
        Stamp stamp;
        std::int64_t left;
    };

    // The envelope loses it.
    Stamp stamp_of(Envelope const& envelope, NodeId here, std::string const& receiver);

    Verdict& verdict_;
    std::uint64_t serial_ = 0;
    std::unordered_map<Envelope const*, Stamp> stamps_;
    std::map<std::pair<NodeId, std::string>, std::uint64_t> last_taken_;
    std::map<std::tuple<NodeId, NodeId, std::string>, std::list<UnderWay>> under_way_;
};

} // namespace janus::detail
