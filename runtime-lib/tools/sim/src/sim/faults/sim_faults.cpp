#include "sim/faults/sim_faults.hpp"

#include <bit>

#include <fmt/format.h>

#include "sim/faults/fault_table.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Mixes the seed, because small consecutive seeds would produce very similar first numbers.
std::uint64_t scattered(std::uint64_t seed)
{
    seed = (seed + 1) * 0x9E3779B97F4A7C15U;
    seed = (seed ^ (seed >> 30)) * 0xBF58476D1CE4E5B9U;
    return seed ^ (seed >> 27);
}

constexpr std::string_view exclusion_prefix = "no-";

bool selects(std::string_view word, FaultKind const& kind)
{
    return word == kind.name || word == "all" ||
           (word == "mild" && kind.severity == FaultKind::mild);
}

} // namespace

std::vector<std::string_view> split_at_commas(std::string_view list)
{
    std::vector<std::string_view> all;
    for (;;) {
        std::size_t const comma = list.find(',');
        all.push_back(list.substr(0, comma));
        if (comma == std::string_view::npos) {
            return all;
        }
        list.remove_prefix(comma + 1);
    }
}

std::uint64_t FaultKinds::bit_of(std::string_view name) noexcept
{
    FaultKind const* const kind = find_fault_kind(name);
    JANUS_ASSERT(kind != nullptr && fault_table().size() <= 64);
    return std::uint64_t{1} << (kind - fault_table().data());
}

void FaultKinds::set(std::string_view name, bool is_included) noexcept
{
    bits_ = is_included ? bits_ | bit_of(name) : bits_ & ~bit_of(name);
}

FaultKinds FaultKinds::named(std::string_view list)
{
    FaultKinds named;
    std::uint64_t excluded = 0;
    for (std::string_view const word : split_at_commas(list)) {
        for (FaultKind const& kind : fault_table()) {
            if (selects(word, kind)) {
                named.set(kind.name, true);
            } else if (word == fmt::format("{}{}", exclusion_prefix, kind.name)) {
                excluded |= bit_of(kind.name);
            }
        }
    }
    named.bits_ &= ~excluded;
    return named;
}

std::string FaultKinds::problem_with(std::string_view list)
{
    std::string choice;
    for (FaultKind const& kind : fault_table()) {
        choice += (choice.empty() ? "" : ",") + std::string(kind.name);
    }
    for (std::string_view const word : split_at_commas(list)) {
        std::string_view const name =
            word.starts_with(exclusion_prefix) ? word.substr(exclusion_prefix.size()) : word;
        if (word != "all" && word != "mild" && word != "none" && find_fault_kind(name) == nullptr) {
            return fmt::format("'{}' is not a kind of fault; write all, mild, none, or some of {}",
                               word, choice);
        }
    }
    if (named(list).bits_ == 0 && list.find(exclusion_prefix) != std::string_view::npos) {
        return fmt::format("'{0}' selects no faults; to leave kinds out, write all,{0}", list);
    }
    return {};
}

// Varying the set of kinds finds more bugs than arming them all, because one fault often hides the
// effect of another (swarm testing; Groce and others, 2012).
FaultKinds FaultKinds::chosen_by(std::uint64_t seed) const
{
    SeededRandom random(scattered(seed));
    auto const selected = static_cast<std::uint64_t>(std::popcount(bits_));
    std::uint64_t const expected = std::max<std::uint64_t>(2, selected >> (1 + random.below(2)));
    FaultKinds chosen = *this;
    for (FaultKind const& kind : fault_table()) {
        if (has(kind.name) && !always) {
            chosen.set(kind.name, mixed(random.next()) % selected < expected);
        }
    }
    return chosen;
}

SimFaults::SimFaults(Timeline& timeline, std::uint64_t seed, FaultKinds kinds, std::size_t node)
    : timeline_(timeline), random_(scattered(seed + 0xFA17 + node * 0x10001)),
      kinds_(kinds.chosen_by(seed)), node_(node)
{}

bool SimFaults::should_inject(Site site) noexcept
{
    switch (site) {
    case Site::grain_deactivates:
        return kinds_.has("deactivate") && chance(2);
    case Site::memory_pressure:
        return kinds_.has("deactivate") || kinds_.has("wake");
    case Site::commit_is_late:
        return kinds_.has("store") && chance(2);
    case Site::outcome_unknown:
        return kinds_.has("store") && chance(8);
    case Site::commit_refused:
        return kinds_.has("refuse") && chance(8);
    }
    return false;
}

bool SimFaults::should_inject(PlantedBug bug) noexcept
{
    return kinds_.planted == bug && (bug.frequency == PlantedBug::always || chance(4));
}

void SimFaults::later(std::function<void()> call)
{
    constexpr std::uint64_t max_delay = 200'000'000; // nanoseconds
    timeline_.at(timeline_.now() + static_cast<std::int64_t>(random_.next() % max_delay), node_,
                 std::move(call));
}

} // namespace janus::detail
