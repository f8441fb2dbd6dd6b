#pragma once
// SimFaults: which legal but rare things happen in a simulated run, and what was put off for later.
// The seed arms each kind or not; an armed one then strikes often. Kinds with a site in the
// runtime's own code are asked for there, through the seam `Faults`.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/seams.hpp>

#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

// The kinds one may ask for, with the words for them on a command line.
struct FaultKinds {
    bool yield = false;      // turns end early
    bool wake = false;       // actors are woken for nothing
    bool late = false;       // timers fire up to 10 ms late
    bool deactivate = false; // grains are put away as soon as they have nothing to do
    bool store = false;      // writes take time, and the store does not say whether they were done
    bool refuse = false;     // writes are refused
    bool net = false;        // links between nodes are cut for a while, and connections end
    bool crash = false;      // nodes end, but for the first
    bool freeze = false;     // nodes stand still for a while
    bool migrate = false;    // grains move to other nodes
    bool drain = false;      // nodes leave in order, and others come
    bool partition = false;  // for so long that nodes are declared dead; also from the store
    bool failover = false;   // the store goes on to a standby that lacks its last writes
    bool hangup = false;     // connections of `std.net` are reset
    // For tests of the simulator: a bug that strikes now and then, whatever the seed.
    std::optional<Faults::Site> planted;
    bool always = false;

    // `all`, `none` or some of the words with commas between. `all` leaves out
    // `refuse`, `crash`, `drain`, `partition`, `hangup` and `failover`, which a program must
    // expect.
    static FaultKinds named(std::string_view list);
    // Empty if the list can be read.
    static std::string problem_with(std::string_view list);
    // A quarter of the seeds have a kind, unless it is `always`.
    FaultKinds chosen_by(std::uint64_t seed) const;
};

class SimFaults final : public Faults {
public:
    SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node = 0);

    FaultKinds const& kinds() const noexcept { return kinds_; }
    bool should_inject(Site site) noexcept override;
    void later(std::function<void()> call) override;

private:
    bool chance(std::uint64_t one_in) { return random_.next() % one_in == 0; }

    Timeline& timeline_;
    SeededRandom random_;
    FaultKinds const kinds_;
    std::size_t const node_;
};

} // namespace janus::detail
