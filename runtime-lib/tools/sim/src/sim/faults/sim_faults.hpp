#pragma once
// Lists every kind of fault that the simulator can inject, and decides which of them happen in a
// run. To add a kind, append a row to the table in sim_faults.cpp and, if the kind is scheduled,
// write the function that injects it.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/seams.hpp>

#include "seams/planted_bugs.hpp"
#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

class World;

/// Describes one kind of fault. A scheduled kind has an `inject` function, which is called at the
/// times that the fault schedule lists. A continuous kind has none, because the simulated part that
/// it affects injects it throughout the run.
struct FaultKind {
    enum Severity {
        mild,  ///< only delays work, so that no program sees an error
        harsh, ///< may cause errors that a program must be written to handle
    };

    std::string_view name; ///< as written after `--faults`
    Severity severity;
    std::string_view effect; ///< a sentence without a full stop, for reports
    /// Injects one fault and returns a sentence that says what happened, such as "node-2 crashes".
    /// Returns an empty string if the fault is impossible at this moment. All choices must come
    /// from `random`, which belongs to this fault alone.
    std::string (*inject)(World& world, SeededRandom& random) = nullptr;
    std::size_t max_count = 0; ///< of scheduled faults in one run
};

/// Returns all kinds of fault.
std::span<FaultKind const> fault_table() noexcept;

/// Returns the kind with this name, or null if there is none.
FaultKind const* find_fault_kind(std::string_view name) noexcept;

std::vector<std::string_view> split_at_commas(std::string_view list);

/// A set of the kinds in `fault_table()`.
class FaultKinds {
public:
    /// A deliberate bug that is injected under every seed, to test that the simulator finds it.
    std::optional<PlantedBug> planted;
    bool always = false; ///< See `chosen_by`.

    /// Parses a comma-separated list of kinds and of the words `all`, `mild` and `none`. A kind
    /// with the prefix `no-` is left out.
    static FaultKinds named(std::string_view list);
    /// Returns why the list is invalid, or an empty string.
    static std::string problem_with(std::string_view list);
    /// Returns the kinds that are armed for this seed. On average these are a quarter or half of
    /// the set, but at least two. If `always` is set, every kind in the set is armed.
    FaultKinds chosen_by(std::uint64_t seed) const;

    bool is_empty() const noexcept { return bits_ == 0; }
    /// Both require the name of a kind in the table.
    bool has(std::string_view name) const noexcept { return (bits_ & bit_of(name)) != 0; }
    void set(std::string_view name, bool is_included) noexcept;

private:
    static std::uint64_t bit_of(std::string_view name) noexcept;

    std::uint64_t bits_ = 0; // one for each row of the table
};

/// SimFaults decides which rare but legal events happen in a simulated run. The seed enables or
/// disables each kind of fault, and an enabled kind is then injected often. The runtime's own code
/// asks for its faults through the `Faults` seam.
class SimFaults final : public Faults, public PlantedBugs {
public:
    SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node = 0);

    FaultKinds const& kinds() const noexcept { return kinds_; }
    bool should_inject(Site site) noexcept override;
    bool should_inject(PlantedBug bug) noexcept override;
    bool has_bug() const noexcept override { return kinds_.planted.has_value(); }
    void later(std::function<void()> call) override;

private:
    Timeline& timeline_;
    SeededRandom random_;
    FaultKinds const kinds_;
    std::size_t const node_;
};

} // namespace janus::detail
