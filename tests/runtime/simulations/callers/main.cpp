// sim_callers runs an honest caller beside an inconsiderate one; see `./dev sim callers`. It parses
// its own options, because CLI11 would take longer to compile than the workload.

#include <charconv>
#include <filesystem>

#include "callers.hpp"
#include "seams/processes.hpp"

namespace {

using caller_workload::Medium;
using caller_workload::Misbehaviour;
using caller_workload::Plan;

constexpr char const* usage =
    R"(usage: sim_callers [--sockets] [--each | --only NAME] [--first N] [--seeds N] [--seed N]
  --sockets  run on real threads and sockets instead of the simulator
  --each     run the seeds once for each misbehaviour
  --only     run only this misbehaviour
  --first    the first seed (default: 1)
  --seeds    the number of seeds (default: one for each mailbox policy and storage mode)
  --seed     run only this seed, and show its events
misbehaviours:
)";

struct Arguments {
    Medium medium = Medium::simulator;
    std::vector<Misbehaviour const*> selected{nullptr}; // null lets the seed draw them
    std::uint64_t first = 1;
    std::uint64_t seeds = Plan::combinations;
    bool is_verbose = false;
};

// An empty name selects all of them.
std::vector<Misbehaviour const*> misbehaviours_named(std::string_view name)
{
    std::vector<Misbehaviour const*> found;
    for (Misbehaviour const& misbehaviour : caller_workload::all_misbehaviours()) {
        if (name.empty() || misbehaviour.name == name) {
            found.push_back(&misbehaviour);
        }
    }
    return found;
}

std::optional<Arguments> parse(std::span<char*> words)
{
    Arguments parsed;
    for (std::size_t i = 1; i < words.size(); ++i) {
        std::string_view const option = words[i];
        if (option == "--sockets") {
            parsed.medium = Medium::sockets;
        } else if (option == "--each") {
            parsed.selected = misbehaviours_named("");
        } else if (++i == words.size()) {
            return {};
        } else if (option == "--only") {
            parsed.selected = misbehaviours_named(words[i]);
        } else if (option == "--first" || option == "--seeds" || option == "--seed") {
            char const* const end = words[i] + std::string_view(words[i]).size();
            auto const read =
                std::from_chars(words[i], end, option == "--seeds" ? parsed.seeds : parsed.first);
            if (read.ec != std::errc() || read.ptr != end) {
                return {};
            }
            parsed.is_verbose = parsed.is_verbose || option == "--seed";
        } else {
            return {};
        }
    }
    parsed.seeds = parsed.is_verbose ? 1 : parsed.seeds;
    return parsed.selected.empty() ? std::nullopt : std::optional(parsed);
}

// Each seed has its own process, so that a failed assertion ends only that seed.
std::string report_of(Plan const& plan, bool is_verbose)
{
    std::string folder;
    if (!plan.is_simulated()) {
        folder = std::filesystem::temp_directory_path() / "janus-callers-XXXXXX";
        if (::mkdtemp(folder.data()) == nullptr) {
            return fmt::format("cannot create the folder {}\n", folder);
        }
    }
    janus::detail::ForkedResult const result = janus::detail::run_forked(
        [&] { return caller_workload::run_workload(plan, folder, is_verbose); }, janus::minutes(4));
    if (!folder.empty()) {
        std::filesystem::remove_all(folder);
    }
    return result.value.value_or(fmt::format("{}: {}\n", plan.to_text(), result.abnormal_end));
}

} // namespace

int main(int argc, char** argv)
{
    std::optional<Arguments> const arguments = parse({argv, static_cast<std::size_t>(argc)});
    if (!arguments) {
        fmt::print(stderr, "{}", usage);
        for (Misbehaviour const& misbehaviour : caller_workload::all_misbehaviours()) {
            fmt::print(stderr, "  {}\n", misbehaviour.name);
        }
        return 2;
    }
    int runs = 0;
    int failed = 0;
    for (Misbehaviour const* const only : arguments->selected) {
        if (only != nullptr && only->time == Misbehaviour::Time::only_virtual &&
            arguments->medium == Medium::sockets) {
            fmt::print("{} runs only in the simulator\n", only->name);
            continue;
        }
        for (std::uint64_t i = 0; i < arguments->seeds; ++i, ++runs) {
            Plan const plan(arguments->first + i, arguments->medium, only);
            if (arguments->is_verbose) {
                fmt::print("{}\n", plan.to_text());
            }
            std::string const report = report_of(plan, arguments->is_verbose);
            fmt::print("{}", report);
            failed += report.empty() ? 0 : 1;
        }
    }
    fmt::print("{} runs from seed {}, {} failed\n", runs, arguments->first, failed);
    return failed == 0 ? 0 : 1;
}
