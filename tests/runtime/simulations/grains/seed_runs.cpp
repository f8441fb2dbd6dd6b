#include "seed_runs.hpp"

#include <sstream>

#include <fmt/format.h>

#include "seams/processes.hpp"

namespace seed_runs {

std::string report_of(std::string const& violation, Counts const& counts)
{
    std::string report = violation + "\n";
    for (auto const& [situation, count] : counts) {
        report += fmt::format("{} {}\n", count, situation);
    }
    return report;
}

std::string run(std::function<std::string()> const& workload, Counts& counts)
{
    std::fflush(stdout);
    janus::detail::ForkedResult const result =
        janus::detail::run_forked(workload, janus::minutes(1));
    if (!result.value) {
        return result.abnormal_end;
    }
    std::istringstream lines(*result.value);
    std::string violation;
    std::getline(lines, violation);
    int count = 0;
    for (std::string situation; lines >> count >> std::ws && std::getline(lines, situation);) {
        counts[situation] += count;
    }
    return violation;
}

bool check_seeds(std::uint64_t first, std::uint64_t count, std::span<Situation const> situations,
                 std::function<std::string(std::uint64_t seed, Counts&)> const& run_seed)
{
    Counts counts;
    int failed = 0;
    for (std::uint64_t seed = first; seed < first + count; ++seed) {
        if (std::string const violation = run_seed(seed, counts); !violation.empty()) {
            fmt::print("seed {}: {}\n", seed, violation);
            ++failed;
        }
    }
    for (auto const& [situation, times] : counts) {
        fmt::print("{:9} {}\n", times, situation);
    }
    fmt::print("{} seeds from {}, {} failed\n", count, first, failed);
    for (auto const& [name, min_seeds] : situations) {
        if (count >= min_seeds && counts[name] == 0) {
            fmt::print("no seed has had any {}\n", name);
            ++failed;
        }
    }
    return failed == 0;
}

} // namespace seed_runs
