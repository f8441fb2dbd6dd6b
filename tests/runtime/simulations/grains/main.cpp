// sim_grains combines the features of grains at random; see `./dev sim grains`. It parses its own
// options, because CLI11 would take longer to compile than the workload.

#include <charconv>
#include <span>

#include <fmt/format.h>

#include "api/instrumentation.hpp"
#include "commit/grain_bugs.hpp"
#include "seams/processes.hpp"
#include "tables/workload.hpp"
#include "transactions/workload.hpp"
#include "workflows/workflows.hpp"
#include "workload.hpp"

namespace {

constexpr char const* usage =
    R"(usage: sim_grains [--pairs | --browsers | --transactions | --tables] [--bugs]
                  [--first SEED] [--seeds N] [--seed SEED]
  --pairs   only take each pair of parts through each event, without other features or faults
  --bugs    plant each bug of turns and workflows, and fail unless one of the seeds finds it
  --browsers  give every seed browsers; with --bugs, plant the bugs of calls and views
  --transactions  run the workload of transactions instead; with --bugs, plant their bugs
  --tables  run the workload of tables instead; with --bugs, plant their bugs
  --first   the first seed (default: 1)
  --seeds   the number of seeds (default: one for each pair and event)
  --seed    run only this seed, and show its events
)";

struct Arguments {
    std::uint64_t first = 1;
    std::uint64_t seeds = grain_workload::crossing_count;
    bool is_pair_only = false;
    bool plants_bugs = false;
    bool has_browsers = false;
    bool has_transactions = false;
    bool has_tables = false;
    bool is_verbose = false;
};

std::optional<Arguments> parse(std::span<char*> words)
{
    Arguments parsed;
    for (std::size_t i = 1; i < words.size(); ++i) {
        std::string_view const option = words[i];
        if (option == "--browsers" || option == "--transactions") {
            (option == "--browsers" ? parsed.has_browsers : parsed.has_transactions) = true;
            continue;
        }
        if (option == "--tables") {
            parsed.has_tables = true;
            continue;
        }
        if (option == "--pairs" || option == "--bugs") {
            (option == "--bugs" ? parsed.plants_bugs : parsed.is_pair_only) = true;
            continue;
        }
        if ((option != "--first" && option != "--seeds" && option != "--seed") ||
            ++i == words.size()) {
            return {};
        }
        char const* const end = words[i] + std::string_view(words[i]).size();
        auto const read =
            std::from_chars(words[i], end, option == "--seeds" ? parsed.seeds : parsed.first);
        if (read.ec != std::errc() || read.ptr != end) {
            return {};
        }
        parsed.is_verbose = parsed.is_verbose || option == "--seed";
    }
    parsed.seeds = parsed.is_verbose ? 1 : parsed.seeds;
    return parsed;
}

// Each seed has its own process, so that a failed assertion ends only that seed.
std::string report_of(grain_workload::Plan const& plan, bool is_verbose)
{
    janus::detail::ForkedResult const result = janus::detail::run_forked(
        [&] { return grain_workload::run_workload(plan, is_verbose); }, janus::minutes(2));
    return result.value.value_or(fmt::format("seed {}: {}\n", plan.seed, result.abnormal_end));
}

// Returns whether the plan, with the bug planted, breaks a rule whose name has this text.
bool reveals(grain_workload::Plan plan, janus::detail::PlantedBug bug, std::string_view rule = {})
{
    plan.faults.planted = bug;
    std::string const report = report_of(plan, false);
    bool const is_found = !report.empty() && report.find(rule) != report.npos;
    if (is_found) {
        fmt::print("{} is found by {}", bug.name, report);
    }
    return is_found;
}

// Only a lost attempt needs a cluster, and other features would merely make the search slower.
bool finds(janus::detail::PlantedBug bug, Arguments const& arguments)
{
    for (std::uint64_t i = 0; i < arguments.seeds; ++i) {
        grain_workload::Plan plan(arguments.first + i, false);
        bool const needs_crash = bug == janus::detail::bugs::repeats_lost_attempt;
        if (needs_crash ? !plan.faults.has("crash") : plan.nodes > 1) {
            continue;
        }
        plan.features.reset();
        plan.set(grain_workload::Feature::expiry, plan.event == grain_workload::Event::expiry);
        plan.set(arguments.has_browsers ? grain_workload::Feature::browsers
                                        : grain_workload::Feature::workflows);
        if (reveals(plan, bug)) {
            return report_of(plan, false).empty();
        }
    }
    fmt::print("{} is not found\n", bug.name);
    return false;
}

// The simulator's own checks must find these bugs, as they would in any program. The plans stay as
// they are drawn, and skipping some only saves time.
bool finds_in_turns(janus::detail::PlantedBug bug, Arguments const& arguments)
{
    for (std::uint64_t i = 0; i < arguments.seeds; ++i) {
        grain_workload::Plan const plan(arguments.first + i, false);
        if (plan.has(grain_workload::Feature::upgrade) &&
            plan.has(grain_workload::Feature::refusals) &&
            plan.has(grain_workload::Feature::keys) && reveals(plan, bug, "invariants")) {
            return report_of(plan, false).empty();
        }
    }
    fmt::print("{} is not found\n", bug.name);
    return false;
}

int search_for_bugs(Arguments const& arguments)
{
    using namespace janus::detail::bugs;
    int missed = 0;
    std::vector const of_workflows{cancels_deferred_step, cancels_running_step,
                                   forgets_cancellation,  skips_failed_compensation,
                                   repeats_lost_attempt,  keeps_panicked_segment};
    std::vector const of_browsers{runs_denied_call,       repeats_sequence,    authorizes_view_once,
                                  shows_uncommitted_view, misses_view_change,  serves_cached_view,
                                  resumes_wrong_base,     forgets_slow_viewer, keeps_unused_feed};
    for (auto const bug : arguments.has_browsers ? of_browsers : of_workflows) {
        missed += finds(bug, arguments) ? 0 : 1;
    }
    if (!arguments.has_browsers) {
        missed += finds_in_turns(denies_execution, arguments) ? 0 : 1;
    }
    return missed == 0 ? 0 : 1;
}

} // namespace

int main(int argc, char** argv)
{
    std::optional<Arguments> const arguments = parse({argv, static_cast<std::size_t>(argc)});
    if (!arguments) {
        fmt::print(stderr, "{}", usage);
        return 2;
    }
    if (arguments->has_transactions) {
        using namespace transaction_workload;
        bool const has_passed =
            arguments->plants_bugs
                ? find_planted_bugs(arguments->first, arguments->seeds)
                : check_seeds(arguments->first, arguments->seeds, arguments->is_verbose);
        return has_passed ? 0 : 1;
    }
    if (arguments->has_tables) {
        using namespace table_workload;
        bool const has_passed =
            arguments->plants_bugs
                ? find_planted_bugs(arguments->first, arguments->seeds)
                : check_seeds(arguments->first, arguments->seeds, arguments->is_verbose);
        return has_passed ? 0 : 1;
    }
    if (arguments->plants_bugs) {
        return search_for_bugs(*arguments);
    }
    int failed = 0;
    for (std::uint64_t i = 0; i < arguments->seeds; ++i) {
        grain_workload::Plan plan(arguments->first + i, arguments->is_pair_only);
        if (arguments->has_browsers) {
            plan.set(grain_workload::Feature::browsers);
        }
        if (arguments->is_verbose) {
            fmt::print("{}\n", plan.to_text());
        }
        std::string const report = report_of(plan, arguments->is_verbose);
        fmt::print("{}", report);
        failed += report.empty() ? 0 : 1;
    }
    fmt::print("{} seeds from {}, {} failed\n", arguments->seeds, arguments->first, failed);
    return failed == 0 ? 0 : 1;
}
