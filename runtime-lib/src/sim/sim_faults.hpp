#pragma once
// SimFaults decides which rare but legal events happen in a simulated run. The seed enables or
// disables each kind of fault, and an enabled kind is then injected often. The runtime's own code
// asks for its faults through the `Faults` seam.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/seams.hpp>

#include "seams/planted_bugs.hpp"
#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

// The kinds of fault. Each flag has the name that `--faults` uses.
struct FaultKinds {
    bool yield = false;      // turns end early
    bool wake = false;       // actors are woken spuriously
    bool late = false;       // timers fire up to 10 ms late
    bool deactivate = false; // grains are deactivated as soon as they are idle
    bool store = false;      // writes are slow, or their outcome is unknown
    bool refuse = false;     // writes are refused
    bool net = false;        // links between nodes are cut briefly, and connections are reset
    bool crash = false;      // nodes other than the first crash
    bool freeze = false;     // nodes are suspended briefly
    bool migrate = false;    // grains migrate to other nodes
    bool drain = false;      // nodes drain and are replaced
    bool partition = false;  // long cuts between nodes or from the store, which cause evictions
    bool failover = false;   // the store fails over to a standby that lacks the last writes
    bool hangup = false;     // connections of `std.net` are reset
    // A deliberate bug that is injected under every seed, to test that the simulator finds it.
    std::optional<PlantedBug> planted;
    bool always = false;

    // Parses `all`, `none` or a comma-separated list of kinds. `all` excludes `refuse`, `crash`,
    // `drain`, `partition`, `hangup` and `failover`, because a program must be written to tolerate
    // them.
    static FaultKinds named(std::string_view list);
    // Returns why the list is invalid, or an empty string.
    static std::string problem_with(std::string_view list);
    // Returns the kinds that are enabled for this seed. Each requested kind is enabled for a
    // quarter of the seeds, or for all seeds if `always` is set.
    FaultKinds chosen_by(std::uint64_t seed) const;
};

class SimFaults final : public Faults, public PlantedBugs {
public:
    SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node = 0);

    FaultKinds const& kinds() const noexcept { return kinds_; }
    bool should_inject(Site site) noexcept override;
    bool should_inject(PlantedBug bug) noexcept override;
    void later(std::function<void()> call) override;

private:
    bool chance(std::uint64_t one_in) { return random_.next() % one_in == 0; }

    Timeline& timeline_;
    SeededRandom random_;
    FaultKinds const kinds_;
    std::size_t const node_;
};

} // namespace janus::detail
