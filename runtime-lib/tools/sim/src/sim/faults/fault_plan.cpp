#include "sim/faults/fault_plan.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::detail {

// -- Schedules

namespace {

// The seed of a fault is small, so that the command that reproduces a failure is short.
constexpr std::uint64_t fault_seeds = 10'000;

// Returns a time within 1 ms to 64 ms of `time`. The short distances hit the gap between a commit
// and its reply, and the long ones let a slow fault, such as a drain, begin beforehand.
Duration time_close_to(Duration time, SeededRandom& random)
{
    std::int64_t const distance = std::int64_t{1} << random.below(1 + random.below(7));
    auto const offset = static_cast<std::int64_t>(random.below(std::uint64_t(2 * distance)));
    return milliseconds(std::max<std::int64_t>(0, time.millis() - distance + offset));
}

} // namespace

FaultSchedule plan_faults(FaultKinds const& armed, std::uint64_t seed)
{
    FaultSchedule schedule;
    // An arbitrary offset, here and below, separates this generator from others with the same seed.
    SeededRandom seeds_of_kinds(mixed(seed + 0xC1));
    for (FaultKind const& kind : fault_table()) {
        SeededRandom random(mixed(seeds_of_kinds.next()));
        if (kind.inject == nullptr || !armed.has(kind.name)) {
            continue;
        }
        for (std::uint64_t left = 1 + random.below(kind.max_count); left > 0; --left) {
            // Most faults come early, because most runs are short. The last fault of a kind comes
            // within 15 s, and each other one within 30 s halved up to eleven times.
            std::uint64_t const max_delay = 30'000U >> (left == 1 ? 1 : random.below(12));
            Duration const time = milliseconds(static_cast<std::int64_t>(random.below(max_delay)));
            schedule.push_back({time, &kind, random.below(fault_seeds)});
        }
    }
    std::ranges::stable_sort(schedule, {}, &ScheduledFault::time);
    return schedule;
}

FaultSchedule aim_faults(FaultKinds const& armed, std::uint64_t seed,
                         std::vector<Duration> const& busy_times)
{
    FaultSchedule schedule = plan_faults(armed, seed);
    for (ScheduledFault& fault : schedule) {
        SeededRandom random(mixed(seed + mixed(fault.seed)));
        // Some faults keep their times, to hit a program that an earlier fault has delayed.
        if (!busy_times.empty() && !random.one_in(4)) {
            fault.time = time_close_to(busy_times[random.below(busy_times.size())], random);
        }
    }
    std::ranges::stable_sort(schedule, {}, &ScheduledFault::time);
    return schedule;
}

FaultSchedule aim_handler_crashes(std::uint64_t seed, StepCounts const& counts)
{
    // Each crash costs the test a retry, and the test must end within its time limit.
    constexpr std::uint64_t max_crashes = 16;
    FaultSchedule schedule;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> sites(counts.begin(), counts.end());
    SeededRandom random(mixed(seed + 0x477));
    std::uint64_t const limit = std::min<std::uint64_t>(max_crashes, 1 + sites.size() / 2);
    for (std::uint64_t left = 1 + random.below(limit); left > 0 && !sites.empty(); --left) {
        auto const chosen = sites.begin() + static_cast<std::ptrdiff_t>(random.below(sites.size()));
        HandlerStep const step{chosen->first, 1 + random.below(chosen->second)};
        schedule.push_back({{}, find_fault_kind("crash"), 0, step});
        sites.erase(chosen);
    }
    return schedule;
}

// -- The text of a plan

namespace {

// Removes a decimal number and then `suffix` from the front of `text`.
std::optional<std::uint64_t> take_plan_number(std::string_view& text, std::string_view suffix)
{
    std::uint64_t number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || !text.starts_with(suffix)) {
        return std::nullopt;
    }
    text.remove_prefix(suffix.size());
    return number;
}

constexpr std::string_view handler_step_prefix = "handler";

// Parses what follows that prefix in a text such as `handler4711:2`.
std::optional<ScheduledFault> parse_handler_crash(FaultKind const& kind, std::string_view text)
{
    std::optional<std::uint64_t> const site = take_plan_number(text, ":");
    std::optional<std::uint64_t> const visit = take_plan_number(text, "");
    if (!site || !visit || !text.empty() || kind.name != "crash") {
        return std::nullopt;
    }
    return ScheduledFault{{}, &kind, 0, HandlerStep{*site, *visit}};
}

// Parses a text such as `120ms:4711`.
std::optional<ScheduledFault> parse_scheduled_fault(FaultKind const& kind, std::string_view text)
{
    if (text.starts_with(handler_step_prefix)) {
        return parse_handler_crash(kind, text.substr(handler_step_prefix.size()));
    }
    constexpr auto max_time = static_cast<std::uint64_t>(max_timer_delay.millis());
    std::optional<std::uint64_t> const time = take_plan_number(text, "ms:");
    std::optional<std::uint64_t> const seed = take_plan_number(text, "");
    if (!time || *time > max_time || !seed || !text.empty() || kind.inject == nullptr) {
        return std::nullopt;
    }
    return ScheduledFault{milliseconds(static_cast<std::int64_t>(*time)), &kind, *seed};
}

} // namespace

std::optional<FaultPlan> FaultPlan::parse(std::string_view text)
{
    FaultPlan plan;
    if (text == "none") {
        return plan;
    }
    for (std::string_view const word : split_at_commas(text)) {
        std::size_t const at = word.find('@');
        FaultKind const* const kind = find_fault_kind(word.substr(0, at));
        if (kind == nullptr) {
            return std::nullopt;
        }
        plan.kinds.set(kind->name, true);
        if (at != std::string_view::npos) {
            auto const fault = parse_scheduled_fault(*kind, word.substr(at + 1));
            if (!fault) {
                return std::nullopt;
            }
            plan.schedule.push_back(*fault);
        }
    }
    return plan;
}

std::string FaultPlan::to_text() const
{
    std::vector<std::string> words;
    for (FaultKind const* const kind : unscheduled_kinds()) {
        words.emplace_back(kind->name);
    }
    for (ScheduledFault const& fault : schedule) {
        std::string const moment =
            fault.step
                ? fmt::format("{}{}:{}", handler_step_prefix, fault.step->site, fault.step->visit)
                : fmt::format("{}ms:{}", fault.time.millis(), fault.seed);
        words.push_back(fmt::format("{}@{}", fault.kind->name, moment));
    }
    return words.empty() ? "none" : fmt::format("{}", fmt::join(words, ","));
}

std::vector<FaultKind const*> FaultPlan::unscheduled_kinds() const
{
    std::vector<FaultKind const*> found;
    for (FaultKind const& kind : fault_table()) {
        if (kinds.has(kind.name) &&
            std::ranges::count(schedule, &kind, &ScheduledFault::kind) == 0) {
            found.push_back(&kind);
        }
    }
    return found;
}

// -- Shrinking a plan

namespace {

// The number of new schedules that are tried before a kind of fault counts as necessary.
constexpr std::uint64_t replans_per_kind = 12;

FaultPlan without_kind(FaultPlan plan, FaultKind const& kind)
{
    plan.kinds.set(kind.name, false);
    std::erase_if(plan.schedule, [&](ScheduledFault const& fault) { return fault.kind == &kind; });
    return plan;
}

void omit_kinds(FaultPlan& plan, ShrinkTrials const& trials)
{
    for (FaultKind const& kind : fault_table()) {
        if (plan.kinds.has(kind.name) && trials.fails(without_kind(plan, kind))) {
            plan = without_kind(plan, kind);
        }
    }
}

// Omits ever shorter runs of faults, as in delta debugging (Zeller and Hildebrandt, 2002).
void omit_scheduled_faults(FaultPlan& plan, ShrinkTrials const& trials)
{
    for (std::ptrdiff_t length = std::ssize(plan.schedule); length > 0; length /= 2) {
        // The last faults go first, because they cannot affect the earlier ones.
        for (std::ptrdiff_t end = std::ssize(plan.schedule); end > 0; end -= length) {
            FaultPlan smaller = plan;
            smaller.schedule.erase(smaller.schedule.begin() + (end - std::min(end, length)),
                                   smaller.schedule.begin() + end);
            if (trials.fails(smaller)) {
                plan = std::move(smaller);
            }
        }
    }
}

FaultPlan omit_all_possible(FaultPlan plan, ShrinkTrials const& trials)
{
    for (std::string before; before != plan.to_text();) {
        before = plan.to_text();
        omit_kinds(plan, trials);
        omit_scheduled_faults(plan, trials);
    }
    return plan;
}

// Looks for a smaller plan with other times. A fault often seems necessary only because it delays
// the program until the moment at which another fault strikes.
std::optional<FaultPlan> replan_without(FaultPlan const& plan, FaultKind const& kind,
                                        ShrinkTrials const& trials)
{
    FaultPlan const rest = without_kind(plan, kind);
    if (!plan.kinds.has(kind.name) || rest.schedule.empty()) {
        return std::nullopt;
    }
    for (std::uint64_t number = 1; number <= replans_per_kind; ++number) {
        if (FaultPlan other = trials.replan(rest.kinds, number); trials.fails(other)) {
            other = omit_all_possible(std::move(other), trials);
            if (other.size() < plan.size()) {
                return other;
            }
        }
    }
    return std::nullopt;
}

} // namespace

FaultPlan shrink(FaultPlan plan, ShrinkTrials const& trials)
{
    if (plan.size() == 0 || trials.fails({})) {
        return {};
    }
    plan = omit_all_possible(std::move(plan), trials);
    for (FaultKind const& kind : fault_table()) {
        plan = replan_without(plan, kind, trials).value_or(plan);
    }
    return plan;
}

} // namespace janus::detail
