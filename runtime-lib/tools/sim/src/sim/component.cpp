// Registers the component `sim`, which adds `--sim` and its options to a program.

#include <climits>

#include <fmt/format.h>

#include "node/component.hpp"
#include "program/declared_options.hpp"
#include "sim/checks/state_check.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/simulate.hpp"

namespace janus::detail {

namespace {

std::string problem_with_plan(std::string const& text)
{
    return FaultPlan::parse(text)
               ? std::string()
               : fmt::format("'{}' is not a list of faults; copy the list from the report of a "
                             "failure, or choose kinds of faults with --faults",
                             text);
}

// A cluster needs some of the time to form.
std::string problem_with_time(std::string const& text)
{
    return read_duration(text).value_or(seconds(5)) < seconds(5) ? "the limit must be at least 5s"
                                                                 : "";
}

std::string problem_with_kinds(std::string const& text)
{
    return FaultKinds::problem_with(text);
}

// Runs a program's job in the simulator if `--sim` is given.
class SimRunner final : public JobRunner {
public:
    std::vector<OptionSpec> describe_options() override
    {
        auto const set_seeds = [this](std::uint64_t count) { settings_.seeds = count; };
        auto const set_nodes = [this](std::uint64_t count) { settings_.nodes = count; };
        auto const set_seed = [this](std::uint64_t seed) {
            settings_.first_seed = seed;
            settings_.one_seed = true;
        };
        TextTarget const set_files = [this](std::string const& files) {
            settings_.repeat_as = files;
        };
        auto const set_step = [this](std::uint64_t socket) {
            settings_.rehearsal_step = static_cast<int>(socket);
        };
        char const* const group = "Simulation";
        return {
            {.name = "--sim",
             .help = "run in virtual time, once per seed",
             .target = &settings_.on,
             .group = group},
            {.name = "--seeds",
             .help = "number of seeds to run (default: 100)",
             .target = NumberTarget{.min = 1, .assign = set_seeds},
             .group = group},
            {.name = "--seed",
             .value_name = "SEED",
             .help = "run only this seed, and show the program's output",
             .target = NumberTarget{.assign = set_seed},
             .group = group},
            {.name = "--nodes",
             .help = "number of nodes (default: 1); the first runs the program",
             .target = NumberTarget{1, 64, set_nodes},
             .group = group},
            {.name = "--faults",
             .value_name = "KINDS",
             .help = "faults to inject: none (default), mild, all, or a list such as mild,crash",
             .target = &settings_.faults,
             .problem_with = &problem_with_kinds,
             .group = group},
            {.name = "--inject",
             .value_name = "FAULTS",
             .help = "inject exactly these faults, as the report of a failure lists them",
             .target = &settings_.inject,
             .problem_with = &problem_with_plan,
             .group = group,
             .excludes = "--faults"},
            {.name = "--events",
             .value_name = "NAME",
             .help = "list all events (all), or those of one grain or actor",
             .target = &settings_.events,
             .group = group},
            {.name = "--time",
             .help = "limit of virtual time for each test",
             .target = &settings_.time,
             .problem_with = &problem_with_time,
             .group = group},
            {.name = "--repeat-as", .target = set_files, .group = ""},
            {.name = "--rehearsal-step", .target = NumberTarget{0, INT_MAX, set_step}, .group = ""},
        };
    }

    bool is_selected() const override { return settings_.on; }

    int run(JobRequest const& request, Options const& options) override
    {
        settings_.filter = request.filter;
        settings_.setting_flags = request.setting_flags;
        return simulate(settings_, options, request.jobs);
    }

    std::shared_ptr<void> add_checks(Seams& seams, std::function<void(std::string)> report) override
    {
        auto const states = std::make_shared<StateCheck>(std::move(report));
        seams.state_observer = states.get();
        return states;
    }

private:
    SimSettings settings_;
};

} // namespace

JANUS_COMPONENT(sim)
{
    add_component({.name = "sim"});
    set_job_runner([]() -> std::unique_ptr<JobRunner> { return std::make_unique<SimRunner>(); });
}

} // namespace janus::detail
