#include "sim/simulate.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <janus/values/print.hpp>

#include <janus/detail/node/not_simulable.hpp>

#include "program/duration_option.hpp"
#include "seams/thread_stack.hpp"
#include "sim/rehearsal/steps.hpp"
#include "sim/sim_run.hpp"

namespace janus::detail {

namespace {

// Shrinking stops after this many turns in all, so that a long test is not repeated for hours. Each
// run counts as at least `min_turns_per_trial`, which allows 500 runs of a short test.
constexpr std::uint64_t max_shrinking_turns = 25'000'000;
constexpr std::uint64_t min_turns_per_trial = 50'000;

std::string quoted_for_shell(std::string_view word)
{
    auto const is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '/' || c == ',';
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) {
        return std::string(word);
    }
    std::string quoted = "'";
    for (char const c : word) {
        quoted += c == '\'' ? "'\\''" : std::string(1, c);
    }
    return quoted + "'";
}

// Returns the command that repeats `run`, in which `filter` selects the tests.
std::string command_for(SimRun const& run, std::string const& filter)
{
    SimSettings const& settings = *run.settings;
    bool const by_janusc = settings.repeat_as.has_value();
    std::string line = by_janusc ? "janusc test" : run.options->program;
    line += fmt::format(" --sim --seed {}", run.seed);
    line += settings.nodes == 1 ? "" : fmt::format(" --nodes {}", settings.nodes);
    line += settings.time == default_sim_time ? "" : " --time " + duration_text(settings.time);
    if (!run.plan && settings.faults != "none") {
        line += " --faults " + settings.faults;
    } else if (run.plan && run.plan->size() != 0) {
        line += " --inject " + run.plan->to_text();
    }
    line += filter.empty() ? "" : " --filter " + quoted_for_shell(filter);
    line += by_janusc && !settings.repeat_as->empty() ? " " + *settings.repeat_as : "";
    bool const has_arguments = !run.options->arguments.is_empty();
    line += by_janusc && (has_arguments || !settings.setting_flags.empty()) ? " --" : "";
    for (std::string const& flag : settings.setting_flags) {
        line += " " + quoted_for_shell(flag);
    }
    line += has_arguments ? " --" : "";
    for (String const& argument : run.options->arguments) {
        line += " " + quoted_for_shell(argument.view());
    }
    return line;
}

// Returns what identifies a failure when its run changes: the job, the place, and the first line of
// the text without its numbers and without the details of an error. It is empty for a success.
std::string signature_of(SimRun const& run, SimOutcome const& outcome)
{
    if (!outcome.failure) {
        return {};
    }
    SimFailure const& failure = *outcome.failure;
    std::string text = failure.text.substr(0, failure.text.find_first_of("\n{"));
    std::erase_if(text, [](unsigned char c) { return std::isdigit(c) != 0; });
    return fmt::format("{}\n{}\n{}", run.jobs[failure.job].title, failure.place, text);
}

// Returns the fewest faults with which the failed job still fails in the same way.
FaultPlan shrink_failure(SimRun const& failed, SimOutcome const& outcome)
{
    SimRun trial = failed;
    trial.jobs = {failed.jobs[outcome.failure->job]};
    std::uint64_t turns = 0;
    auto const fails = [&](FaultPlan const& plan) {
        if (turns >= max_shrinking_turns) {
            return false;
        }
        trial.plan = plan;
        SimOutcome const result = run_in_child_process(trial);
        // A trial that hangs takes minutes, so there must not be many of them.
        turns += result.abnormal_end.empty() ? std::max(result.turns, min_turns_per_trial)
                                             : max_shrinking_turns / 3;
        return signature_of(trial, result) == signature_of(failed, outcome);
    };
    auto const replan = [&](FaultKinds const& kinds, std::uint64_t number) {
        return turns >= max_shrinking_turns
                   ? FaultPlan()
                   : plan_for_job(trial, trial.jobs.front(), kinds, mixed(trial.seed) + number);
    };
    return shrink(outcome.failure->plan, {fails, replan});
}

void print_failure(SimRun const& run, SimFailure const& failure)
{
    print("FAIL  ", run.jobs[failure.job].title, " with seed ", run.seed, "\n    ", failure.text,
          "\n    at ", failure.place, "\n", failure.details);
}

// Shrinks the failure, and reports exactly the run that the printed command repeats.
void report_failure(SimRun failed, SimOutcome const& outcome)
{
    std::string const& title = failed.jobs[outcome.failure->job].title;
    std::string const filter = failed.jobs.size() > 1 ? title : failed.settings->filter;
    SimRun shrunk = failed;
    shrunk.plan = shrink_failure(failed, outcome);
    shrunk.detail = SimRun::Detail::history;
    std::erase_if(shrunk.jobs, [&](ProgramJob const& job) {
        return job.title.find(filter) == std::string::npos;
    });
    SimOutcome const repeated = run_in_child_process(shrunk);
    if (signature_of(shrunk, repeated) == signature_of(failed, outcome)) {
        print_failure(shrunk, *repeated.failure);
        println("to reproduce: ", command_for(shrunk, filter));
        return;
    }
    // The failure depends on an earlier test, for example through a module-level variable.
    failed.detail = SimRun::Detail::history;
    print_failure(failed, run_in_child_process(failed).failure.value_or(*outcome.failure));
    println("to reproduce: ", command_for(failed, failed.settings->filter));
}

// Runs the seed in this process, so that a debugger can follow it.
int run_one_seed(SimRun run)
{
    run.detail = SimRun::Detail::output;
    SimOutcome const outcome = run_in_this_process(run);
    if (outcome.failure) {
        print_failure(run, *outcome.failure);
        output().flush();
        std::_Exit(1);
    }
    println(fmt::format("seed {} passed: {} turns, digest {:016x}", run.seed, outcome.turns,
                        outcome.digest));
    return 0;
}

int run_all_seeds(SimRun run)
{
    std::uint64_t digest = 0;
    for (std::uint64_t passed = 0; passed < run.settings->seeds; ++passed, ++run.seed) {
        SimOutcome const outcome = run_in_child_process(run);
        if (outcome.failure) {
            report_failure(run, outcome);
        } else if (!outcome.abnormal_end.empty()) {
            println("FAIL  with seed ", run.seed, "\n    ", outcome.abnormal_end,
                    "\nto reproduce: ", command_for(run, run.settings->filter));
        } else {
            digest = digest * 31 + outcome.digest;
            continue;
        }
        println(passed, " seeds passed, 1 failed");
        return 1;
    }
    println(fmt::format("{} seeds passed, 0 failed; digest {:016x}", run.settings->seeds, digest));
    return 0;
}

} // namespace

int simulate(SimSettings const& settings, Options const& options,
             std::vector<ProgramJob> const& jobs)
{
    if (!functions_not_simulable().empty()) {
        eprintln(options.program,
                 ": cannot be simulated: these functions are not marked `@simulable`: ",
                 fmt::format("{}", fmt::join(functions_not_simulable(), ", ")));
        return 2;
    }
    SimRun const run{&settings, &options, jobs, settings.first_seed,
                     FaultPlan::parse(settings.inject)};
    // A recursion must get as deep as on a worker, whatever the stack of the main thread is.
    int code = 0;
    run_on_program_thread([&] {
        if (settings.rehearsal_step) {
            code = rehearsal::serve_steps(*settings.rehearsal_step, settings, options, jobs);
        } else {
            code = settings.one_seed ? run_one_seed(run) : run_all_seeds(run);
        }
    });
    output().flush();
    return code;
}

} // namespace janus::detail
