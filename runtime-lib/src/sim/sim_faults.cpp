#include "sim/sim_faults.hpp"

#include <array>

#include <fmt/format.h>

namespace janus::detail {

namespace {

struct Word {
    std::string_view text;
    bool FaultKinds::* kind;
    bool is_in_all = true;
};

constexpr std::array<Word, 14> words{{{"yield", &FaultKinds::yield},
                                      {"wake", &FaultKinds::wake},
                                      {"late", &FaultKinds::late},
                                      {"deactivate", &FaultKinds::deactivate},
                                      {"store", &FaultKinds::store},
                                      {"refuse", &FaultKinds::refuse, false},
                                      {"net", &FaultKinds::net},
                                      {"crash", &FaultKinds::crash, false},
                                      {"freeze", &FaultKinds::freeze},
                                      {"migrate", &FaultKinds::migrate},
                                      {"drain", &FaultKinds::drain, false},
                                      {"partition", &FaultKinds::partition, false},
                                      {"failover", &FaultKinds::failover, false},
                                      {"hangup", &FaultKinds::hangup, false}}};

// Mixes the seed, because small consecutive seeds would produce very similar first numbers.
std::uint64_t scattered(std::uint64_t seed)
{
    seed = (seed + 1) * 0x9E3779B97F4A7C15U;
    seed = (seed ^ (seed >> 30)) * 0xBF58476D1CE4E5B9U;
    return seed ^ (seed >> 27);
}

std::vector<std::string_view> words_of(std::string_view list)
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

} // namespace

FaultKinds FaultKinds::named(std::string_view list)
{
    FaultKinds named;
    for (std::string_view const word : words_of(list)) {
        for (auto const& [known, kind, is_in_all] : words) {
            named.*kind = named.*kind || word == known || (word == "all" && is_in_all);
        }
    }
    return named;
}

std::string FaultKinds::problem_with(std::string_view list)
{
    std::string choice;
    for (auto const& [known, kind, is_in_all] : words) {
        choice += (choice.empty() ? "" : ",") + std::string(known);
    }
    for (std::string_view const word : words_of(list)) {
        bool known = word == "all" || word == "none";
        for (auto const& [text, kind, is_in_all] : words) {
            known = known || word == text;
        }
        if (!known) {
            return fmt::format("'{}' is not a kind of fault; write all, none, or some of {}", word,
                               choice);
        }
    }
    return {};
}

FaultKinds FaultKinds::chosen_by(std::uint64_t seed) const
{
    SeededRandom random(scattered(seed));
    FaultKinds chosen = *this;
    for (auto const& [known, kind, is_in_all] : words) {
        bool const armed = random.next() >> 62 == 0;
        chosen.*kind = this->*kind && (armed || always);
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
        return kinds_.deactivate && chance(2);
    case Site::memory_pressure:
        return kinds_.deactivate || kinds_.wake;
    case Site::mailbox_is_long:
        return chance(2);
    case Site::commit_is_late:
        return kinds_.store && chance(2);
    case Site::outcome_unknown:
        return kinds_.store && chance(8);
    case Site::commit_refused:
        return kinds_.refuse && chance(8);
    }
    return false;
}

bool SimFaults::should_inject(PlantedBug bug) noexcept
{
    switch (bug) {
    case PlantedBug::hides_full_mailbox: // always injected, or a retry would hide the bug
    case PlantedBug::stalls_migration:
    case PlantedBug::forgets_reminder:
    case PlantedBug::ignores_pending_subscriber:
        return kinds_.planted == bug;
    default:
        return kinds_.planted == bug && chance(4);
    }
}

void SimFaults::later(std::function<void()> call)
{
    constexpr std::uint64_t max_delay = 200'000'000; // nanoseconds
    timeline_.at(timeline_.now() + static_cast<std::int64_t>(random_.next() % max_delay), node_,
                 std::move(call));
}

} // namespace janus::detail
