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

std::vector<std::string_view> split_at_commas(std::string_view list);

// A set of the kinds in `fault_table()`.
class FaultKinds {
public:
    // A deliberate bug that is injected under every seed, to test that the simulator finds it.
    std::optional<PlantedBug> planted;
    bool always = false;

    // Parses a comma-separated list of kinds and of the words `all`, `mild` and `none`. A kind with
    // the prefix `no-` is left out.
    static FaultKinds named(std::string_view list);
    // Returns why the list is invalid, or an empty string.
    static std::string problem_with(std::string_view list);
    // Returns the kinds that are armed for this seed. On average these are a quarter or half of
    // the set, but at least two. If `always` is set, every kind in the set is armed.
    FaultKinds chosen_by(std::uint64_t seed) const;

    bool is_empty() const noexcept { return bits_ == 0; }
    // Both require the name of a kind in the table.
    bool has(std::string_view name) const noexcept { return (bits_ & bit_of(name)) != 0; }
    void set(std::string_view name, bool is_included) noexcept;

private:
    static std::uint64_t bit_of(std::string_view name) noexcept;

    std::uint64_t bits_ = 0; // one for each row of the table
};

class SimFaults final : public Faults, public PlantedBugs {
public:
    SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node = 0);

    FaultKinds const& kinds() const noexcept { return kinds_; }
    bool should_inject(Site site) noexcept override;
    bool should_inject(PlantedBug bug) noexcept override;
    bool has_bug() const noexcept override { return kinds_.planted.has_value(); }
    void later(std::function<void()> call) override;

private:
    bool chance(std::uint64_t one_in) { return random_.next() % one_in == 0; }

    Timeline& timeline_;
    SeededRandom random_;
    FaultKinds const kinds_;
    std::size_t const node_;
};

} // namespace janus::detail
