#include "program/simulate.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <memory>
#include <optional>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <janus/detail/seams/file_system.hpp>
#include <janus/error.hpp>
#include <janus/program.hpp>
#include <janus/values/print.hpp>

#include "program/number_option.hpp"
#include "program/test_run.hpp"
#include "seams/forked.hpp"
#include "sim/world.hpp"

namespace janus {

namespace {

std::vector<std::string_view>& functions_not_simulable()
{
    static std::vector<std::string_view> names;
    return names;
}

} // namespace

NotSimulable::NotSimulable(std::initializer_list<std::string_view> functions)
{
    functions_not_simulable().insert(functions_not_simulable().end(), functions);
}

namespace detail {

namespace {

constexpr std::uint64_t max_turns = 50'000'000;
constexpr unsigned max_seed_seconds = 120; // of real time for one seed
constexpr std::size_t shown_events = 40;

// Records log lines as events, and remembers the first actor crash that a panic caused.
class SimLog final : public Log {
public:
    SimLog(ManualClock& clock, SimEvents& events, Output* shown)
        : clock_(clock), events_(events), shown_(shown)
    {}

    void write(LogLevel level, std::string_view line) noexcept override
    {
        // Only the first line is recorded, because the backtrace after it differs between builds.
        events_.line(clock_.boot_nanoseconds(), line.substr(0, line.find('\n')));
        if (shows_bug(line)) {
            bug_ = line.substr(7);
        }
        if (shown_ != nullptr && level >= LogLevel::info) {
            shown_->error(std::string(line) + '\n');
        }
    }
    // Backtraces are usually skipped, because reading the debug information takes longer than most
    // simulations.
    bool shows_backtrace(std::string_view line) const noexcept override
    {
        return shown_ != nullptr || shows_bug(line);
    }
    std::string const& bug() const { return bug_; }

private:
    bool shows_bug(std::string_view line) const noexcept
    {
        return bug_.empty() && line.starts_with("crash: ") &&
               line.find(": panic P0") != std::string_view::npos;
    }

    ManualClock& clock_;
    SimEvents& events_;
    Output* const shown_;
    std::string bug_;
};

class SimOutput final : public Output {
public:
    SimOutput(ManualClock& clock, SimEvents& events, Output* shown)
        : clock_(clock), events_(events), shown_(shown)
    {}

    void standard(std::string_view text) override
    {
        events_.line(clock_.boot_nanoseconds(), text);
        if (shown_ != nullptr) {
            shown_->standard(text);
        }
    }
    void error(std::string_view text) override
    {
        events_.line(clock_.boot_nanoseconds(), text);
        if (shown_ != nullptr) {
            shown_->error(text);
        }
    }
    void flush() override
    {
        if (shown_ != nullptr) {
            shown_->flush();
        }
    }

private:
    ManualClock& clock_;
    SimEvents& events_;
    Output* const shown_;
};

// Runs jobs with one seed on the calling thread.
class SeedRun {
public:
    SeedRun(SimSettings const& settings, Options const& options, std::uint64_t seed, bool shows)
        : settings_(settings), options_(options), seed_(seed), shown_(shows ? &output() : nullptr)
    {
        options_.store = "memory";
    }

    // Exits the process if the job fails, because an orderly shutdown may no longer be possible.
    void run(SimJob const& job);
    SimEvents const& events() const { return events_; }

private:
    [[noreturn]] void fail(SimJob const& job, TestFailure const& failure);

    SimSettings const& settings_;
    Options options_;
    std::uint64_t const seed_;
    Output* const shown_;
    SimEvents events_;
};

void SeedRun::run(SimJob const& job)
{
    ManualClock clock;
    SimLog log(clock, events_, shown_);
    SimOutput out(clock, events_, shown_);
    World::Settings const world_settings{settings_.nodes,
                                         FaultKinds::named(settings_.faults),
                                         {settings_.time.millis(), max_turns},
                                         options_};
    World world(seed_, world_settings, log, out, events_, clock);
    std::optional<TestFailure> failure = failure_of([&] { job.run(world.node(0)); }, job.place);
    if (!failure) {
        failure = failure_of([&] { world.stop(); }, job.place);
    }
    if (!failure && !log.bug().empty()) {
        failure = TestFailure{log.bug(), "in an actor"};
    }
    if (!failure && world.executor().was_cut_off()) {
        failure = TestFailure{fmt::format("the program had not ended after {} s of virtual time",
                                          settings_.time.millis() / 1'000),
                              job.place};
    }
    if (!failure && world.exit_code() != 0) {
        failure = TestFailure{"a root supervisor gave up", job.place};
    }
    if (!failure) {
        failure = failure_of([&] { world.settle(); }, job.place);
    }
    // A violated invariant takes precedence, because it may have caused the program's failure.
    if (!world.violation().empty()) {
        failure = TestFailure{
            fmt::format("{}; this is a bug in Janus, please report it", world.violation()),
            job.place};
    }
    if (failure) {
        fail(job, *failure);
    }
}

void SeedRun::fail(SimJob const& job, TestFailure const& failure)
{
    println("FAIL  ", job.title, " with seed ", seed_, "\n    ", failure.text, "\n    at ",
            failure.place, "\nthe last events:");
    for (std::string const& line : events_.last(shown_events)) {
        println(line);
    }
    output().flush();
    std::_Exit(1);
}

std::string quoted_for_shell(std::string_view word)
{
    auto const is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '/';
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

// Returns the command that repeats the run of `seed`.
std::string repetition(SimSettings const& settings, Options const& options, std::uint64_t seed)
{
    bool const by_janusc = !settings.repeat_as.empty();
    std::string line = by_janusc ? "janusc test" : options.program;
    line += fmt::format(" --sim --seed {}", seed);
    line += settings.nodes == 1 ? "" : fmt::format(" --nodes {}", settings.nodes);
    line += settings.faults == "none" ? "" : " --faults " + settings.faults;
    if (by_janusc) {
        return fmt::format("{} {}", line, settings.repeat_as);
    }
    line += options.arguments.is_empty() ? "" : " --";
    for (String const& argument : options.arguments) {
        line += " " + quoted_for_shell(argument.view());
    }
    return line;
}

std::uint64_t run_seed(SimSettings const& settings, Options const& options,
                       std::vector<SimJob> const& jobs, std::uint64_t seed, bool shows)
{
    SeedRun run(settings, options, seed, shows);
    for (SimJob const& job : jobs) {
        run.run(job);
    }
    if (shows) {
        println("seed ", seed, " passed: ", run.events().turns(), " turns, digest ",
                fmt::format("{:016x}", run.events().digest()));
        output().flush();
    }
    return run.events().digest();
}

} // namespace

SimJob main_job(std::function<std::int64_t(ActorSystem&)> main)
{
    return {"main", "main", [main = std::move(main)](ActorSystem& system) {
                std::int64_t const code = main(system);
                if (code != 0) {
                    throw EscapedError(Error(String("exit_code_" + std::to_string(code))));
                }
            }};
}

void describe_simulation(CLI::App& app, SimSettings& settings)
{
    std::string const group = "Simulation";
    app.add_flag("--sim", settings.on, "run in virtual time, once per seed")->group(group);
    auto const set_seeds = [&settings](std::uint64_t count) { settings.seeds = count; };
    auto const set_nodes = [&settings](std::uint64_t count) { settings.nodes = count; };
    auto const set_seed = [&settings](std::uint64_t seed) {
        settings.first_seed = seed;
        settings.one_seed = true;
    };
    add_number(app, "--seeds", {.min = 1}, set_seeds)
        ->description("number of seeds to run (default: 100)")
        ->group(group);
    add_number(app, "--seed", {}, set_seed)
        ->description("run only this seed, and show the program's output")
        ->type_name("SEED")
        ->group(group);
    add_number(app, "--nodes", {1, 64}, set_nodes)
        ->description("number of nodes (default: 1); the first runs the program")
        ->group(group);
    app.add_option("--faults", settings.faults,
                   "faults to inject: all, none (default), or some of yield,wake,late,deactivate,"
                   "store,refuse,net,crash,freeze,migrate,drain,partition,failover,hangup")
        ->type_name("KINDS")
        ->check([](std::string const& text) { return FaultKinds::problem_with(text); })
        ->group(group);
    app.add_option("--repeat-as", settings.repeat_as, "")->group("");
}

int simulate(SimSettings const& settings, Options const& options, std::vector<SimJob> const& jobs)
{
    if (!functions_not_simulable().empty()) {
        eprintln(options.program,
                 ": cannot be simulated: these functions are not marked `@simulable`: ",
                 fmt::format("{}", fmt::join(functions_not_simulable(), ", ")));
        return 2;
    }
    if (settings.one_seed) {
        run_seed(settings, options, jobs, settings.first_seed, true);
        return 0;
    }
    std::uint64_t digest = 0;
    for (std::uint64_t i = 0; i < settings.seeds; ++i) {
        std::uint64_t const seed = settings.first_seed + i;
        // Each seed runs in its own process, so that no state is left over from the previous seed.
        ForkedResult const result = run_forked(
            [&] { return run_seed(settings, options, jobs, seed, false); }, max_seed_seconds);
        if (!result.text.empty()) {
            println("FAIL  with seed ", seed, "\n    ", result.text);
        }
        if (result.exit_code != 0) {
            println("to reproduce: ", repetition(settings, options, seed), "\n", i,
                    " seeds passed, 1 failed");
            output().flush();
            return 1;
        }
        digest = digest * 31 + result.value;
    }
    println(settings.seeds, " seeds passed, 0 failed; digest ", fmt::format("{:016x}", digest));
    output().flush();
    return 0;
}

} // namespace detail

} // namespace janus
