#pragma once
// MigrationBackoff keeps a node from giving the same grain away again and again. That happens when
// a grain causes load that is not measured as its own, because its host then always looks busier
// than the others. It is not thread-safe.

#include <cstdint>
#include <map>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class MigrationBackoff {
public:
    /// Returns whether this node may give away the grain with this generation at the time `now`.
    bool allows(std::uint32_t grain, Duration now) const;
    /// Records that this node gives the grain away. From the second time on, the next time must
    /// wait, and the delay grows exponentially.
    void record(std::uint32_t grain, Duration now);
    /// Forgets the grains that have not come back, or have stayed without being held back.
    void forget_settled(Duration now);

private:
    struct Departure {
        Duration time;
        Duration delay;
    };

    std::map<std::uint32_t, Departure> last_departures_; // by generation
};

} // namespace janus::detail
