#pragma once
// MonitorCheck verifies that a send to a grain is either handled, or fires the monitors that its
// node had on the grain. It follows the envelopes themselves, so it also notices a loss that the
// runtime does not report.

#include <map>
#include <unordered_map>

#include "message/observation/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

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

} // namespace janus::detail
