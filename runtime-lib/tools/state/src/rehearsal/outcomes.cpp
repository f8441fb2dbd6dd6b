// Stops each workflow of the tests at each of its steps, and lets the other version continue it.
// Reports a workflow that then does what neither version does alone.

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "../store_census.hpp"
#include "rehearsal.hpp"

namespace janus::tool {

// -- comparing traces

namespace {

// The traces of one instance under several seeds. A value that differs between them comes from the
// clock or from chance.
using TraceRuns = std::vector<InstanceTrace>;

// What one version does with an instance.
struct Baseline {
    TraceRuns runs;                  // The first is from a replay without a restart.
    std::set<std::string> own_steps; // The steps that the instance may rightly have skipped.
};

enum class TraceMatch : std::uint8_t {
    none,
    partial, // The actions are equal as far as they go, but one run has stopped too early.
    full
};

// A longer trace is shown only around its differences.
constexpr std::size_t max_whole_trace = 8;
constexpr std::size_t actions_around_difference = 2;

// Returns whether a value of the action at `position` differs between the runs.
bool value_varies(TraceRuns const& runs, std::size_t position, Action const& action,
                  std::string const& path)
{
    auto const value_in = [&](Action const& one) {
        auto const found = one.values.find(path);
        return found != one.values.end() ? std::optional(found->second.bytes) : std::nullopt;
    };
    return std::ranges::any_of(runs, [&](InstanceTrace const& run) {
        return position < run.actions.size() && run.actions[position].kind == action.kind &&
               value_in(run.actions[position]) != value_in(action);
    });
}

// One run of the instance that was handed over, and one run of a version alone.
struct TracePair {
    TraceRuns const& handed_runs;
    InstanceTrace const& handed;
    Baseline const& baseline;
    InstanceTrace const& alone;

    // A value must vary on both sides, so that a default in the place of a random id is found.
    bool has_same_action(std::size_t position) const
    {
        Action const& one = handed.actions[position];
        Action const& other = alone.actions[position];
        auto const is_in = [&](Action const& action, auto const& entry) {
            auto const& [path, value] = entry;
            auto const found = action.values.find(path);
            return (found == action.values.end() ? value.may_be_absent
                                                 : found->second.bytes == value.bytes) ||
                   (value_varies(handed_runs, position, one, path) &&
                    value_varies(baseline.runs, position, other, path));
        };
        return one.kind == other.kind &&
               std::ranges::all_of(one.values, [&](auto const& it) { return is_in(other, it); }) &&
               std::ranges::all_of(other.values, [&](auto const& it) { return is_in(one, it); });
    }

    std::size_t shorter_length() const
    {
        return std::min(handed.actions.size(), alone.actions.size());
    }

    std::size_t equal_actions() const
    {
        std::size_t count = 0;
        while (count < shorter_length() && has_same_action(count)) {
            ++count;
        }
        return count;
    }

    // The runs match fully if they have the same actions and end in the same way. They match partly
    // if one of them has stopped early for a reason that the handover has not caused.
    TraceMatch match() const
    {
        if (equal_actions() < shorter_length()) {
            return TraceMatch::none;
        }
        bool const is_as_long = handed.actions.size() == alone.actions.size();
        if (handed.fate == alone.fate && handed.fate != Fate::interrupted &&
            (handed.fate == Fate::loops || handed.fate == Fate::stuck ||
             (is_as_long && handed.step == alone.step))) {
            // If only a restart leads to this fate, the restart has lost a part of the test.
            return alone.fate == baseline.runs.front().fate ? TraceMatch::full
                                                            : TraceMatch::partial;
        }
        bool const waits_at_skipped_step =
            alone.fate == Fate::waits && baseline.own_steps.contains(alone.step) &&
            !handed.visits.contains(alone.step) && alone.actions.size() == shorter_length();
        // A long loop may end just before the limit in one run, and just after it in the other.
        bool const is_near_limit =
            (handed.fate == Fate::loops || alone.fate == Fate::loops) &&
            std::min(handed.steps_after_test, alone.steps_after_test) > max_steps_after_test / 4;
        return waits_at_skipped_step || is_near_limit || handed.fate == Fate::interrupted ||
                       alone.fate == Fate::interrupted
                   ? TraceMatch::partial
                   : TraceMatch::none;
    }
};

std::string text_of_fate(InstanceTrace const& trace)
{
    switch (trace.fate) {
    case Fate::ended:
        return "";
    case Fate::waits:
        return fmt::format("keeps waiting at the step \"{}\"", trace.step);
    case Fate::stuck:
        return fmt::format("is stuck at the step \"{}\": {}", trace.step, trace.error);
    case Fate::loops:
        return "keeps looping";
    case Fate::interrupted:
        return "is still running";
    }
    return "";
}

std::string show_trace(std::string_view title, InstanceTrace const& trace,
                       std::vector<std::size_t> const& differences)
{
    std::string text = fmt::format("\n    {}", title);
    bool has_skipped = false;
    for (std::size_t position = 0; position < trace.actions.size(); ++position) {
        auto const is_near = [&](std::size_t difference) {
            return std::max(position, difference) - std::min(position, difference) <=
                   actions_around_difference;
        };
        if (trace.actions.size() <= max_whole_trace || std::ranges::any_of(differences, is_near)) {
            text += "\n        " + trace.actions[position].text;
            has_skipped = false;
        } else if (!std::exchange(has_skipped, true)) {
            text += "\n        …";
        }
    }
    return trace.fate == Fate::ended ? text : text + "\n        " + text_of_fate(trace);
}

// Returns a phrase such as "keeps looping".
std::string describe_end(InstanceTrace const& trace)
{
    return trace.fate == Fate::ended ? "ends" : text_of_fate(trace);
}

// Compares the run `index` of the instance that was handed over with all runs of the baseline.
TraceMatch match_trace(TraceRuns const& handed, std::size_t index, Baseline const& baseline)
{
    TraceMatch best = TraceMatch::none;
    for (InstanceTrace const& alone : baseline.runs) {
        best = std::max(best, TracePair{handed, handed[index], baseline, alone}.match());
    }
    return best;
}

// Returns indented lines with the first run of each, around the places where they part.
std::string show_traces(TraceRuns const& handed, Baseline const& older, Baseline const& newer)
{
    InstanceTrace const& first = handed.front();
    std::vector<std::size_t> differences;
    bool has_hidden_difference = false;
    for (Baseline const* const baseline : {&older, &newer}) {
        TracePair const pair{handed, first, *baseline, baseline->runs.front()};
        std::size_t const position = differences.emplace_back(pair.equal_actions());
        has_hidden_difference |= position < pair.shorter_length() &&
                                 first.actions[position].text == pair.alone.actions[position].text;
    }
    return show_trace("in the old version alone, it", older.runs.front(), differences) +
           show_trace("in the new version alone, it", newer.runs.front(), differences) +
           show_trace("with the handover, it", first, differences) +
           (has_hidden_difference
                ? "\n    lines that look equal differ in a value that is not shown"
                : "");
}

// -- the check

// A difference counts only if it appears under this many seeds.
constexpr std::uint64_t outcome_seeds = 8;
// Two restarts of a version are enough to show which of their values vary.
constexpr std::uint64_t restart_seeds = 2;
// A test hands over at most this many instances that take the same steps.
constexpr std::size_t max_alike_instances = 3;
// An instance is handed over in so many iterations of a loop, and after so many messages in a step.
constexpr std::int64_t max_repeated_points = 2;

std::string place_of_step(std::string const& type, std::string const& step)
{
    return type + '.' + step;
}

std::set<std::string> step_set(Version const& version, std::string const& type)
{
    Schema const* const schema = version.schema_of(type);
    std::vector<std::string> const all =
        schema != nullptr ? steps_of(*schema) : std::vector<std::string>();
    return {all.begin(), all.end()};
}

InstanceTrace const* trace_in(ReplayProgress const& progress, StoreKey const& instance)
{
    auto const found = progress.traces.find(instance);
    return found != progress.traces.end() ? &found->second : nullptr;
}

// The script of one test, which either version can replay.
class Scenario {
public:
    Scenario(Script script, std::string origin)
        : script_(std::move(script)), origin_(std::move(origin))
    {}

    Script const& script() const { return script_; }
    std::string const& origin() const { return origin_; }

    // An actor that the test has started runs in a replay too, so its messages leave the script.
    void remove_live_inputs(Version const& author)
    {
        StepResult first = author.run({Step::replay, 0, 0, {script_}});
        std::set<std::pair<StoreKey, std::string>> live;
        for (ScriptInput const& input : first.script.inputs) {
            live.emplace(input.receiver, input.case_name);
        }
        std::vector<ScriptInput> rest = script_.inputs;
        std::erase_if(rest, [&](ScriptInput const& input) {
            return !input.is_from_test && live.contains({input.receiver, input.case_name});
        });
        if (rest.size() == script_.inputs.size() || rest.empty()) {
            alone_[{&author, 0}] = std::move(first.progress);
        } else {
            script_.inputs = std::move(rest);
        }
    }

    ReplayProgress const& alone(Version const& version, std::uint64_t seed)
    {
        if (!alone_.contains({&version, seed})) {
            ReplayProgress progress = version.run({Step::replay, seed, 0, {script_}}).progress;
            alone_[{&version, seed}] = std::move(progress);
        }
        return alone_.at({&version, seed});
    }

    // Returns nothing unless `from` reaches the point with all messages that the test has sent.
    std::optional<InstanceTrace> hand_over(Version const& from, Version const& to,
                                           HandoverPoint const& point, std::uint64_t seed) const
    {
        StepResult const first = from.run({Step::replay, seed, 0, {script_, point}});
        if (first.snapshot.rows.empty() || !first.progress.unreadable_input.empty()) {
            return std::nullopt;
        }
        return to
            .run({Step::replay, seed, 0, {script_, {}, first.progress, point.instance}},
                 first.snapshot)
            .progress.traces.at(point.instance);
    }

    // Returns the rows, posts and changes that `to` refuses after the handover at this point.
    std::vector<Defect> refusals(Version const& from, Version const& to,
                                 HandoverPoint const& point) const
    {
        StepResult first = from.run({Step::replay, 0, 0, {script_, point}});
        first.snapshot.test = script_.test;
        std::vector<Defect> const unreadable = to.run({Step::load, 0}, first.snapshot).defects;
        StepRequest const rest{Step::replay, 0, 0, {script_, {}, first.progress, point.instance}};
        return unreadable.empty() ? to.run(rest, first.snapshot).defects : unreadable;
    }

private:
    Script script_;
    std::string origin_;
    std::map<std::pair<Version const*, std::uint64_t>, ReplayProgress> alone_;
};

struct PointVerdict {
    enum Kind : std::uint8_t { same, different, unknown, not_reached };

    Kind kind;
    std::string text = {}; // the difference, or the reason why it is unknown
};

// Judges one handover, with as few replays as it takes to find a match.
class PointCheck {
public:
    PointCheck(Scenario& scenario, Version const& from, Version const& to, HandoverPoint point)
        : scenario_(scenario), from_(from), to_(to), point_(std::move(point))
    {
        successor_.own_steps = step_set(to, point_.instance.type);
        for (std::string const& step : step_set(from, point_.instance.type)) {
            successor_.own_steps.erase(step);
        }
    }

    PointVerdict run()
    {
        for (std::uint64_t seed = 0; seed < outcome_seeds; ++seed) {
            add_runs(seed);
            if (handed_.empty()) {
                return {PointVerdict::not_reached};
            }
            // The step `work` judges an instance that the old version pauses.
            if (match(0) == TraceMatch::full || (from_.is_new && handed_[0].fate == Fate::stuck)) {
                return {PointVerdict::same};
            }
            if (seed != 0 && seed <= restart_seeds) {
                add_restarts(seed - 1);
            }
            if (seed >= restart_seeds && match(0) != TraceMatch::none) {
                break;
            }
        }
        if (match(0) == TraceMatch::full) {
            return {PointVerdict::same};
        }
        if (std::string reason = reason_for_doubt(); !reason.empty()) {
            return {PointVerdict::unknown, std::move(reason)};
        }
        return {PointVerdict::different, to_.is_new
                                             ? show_traces(handed_, predecessor_, successor_)
                                             : show_traces(handed_, successor_, predecessor_)};
    }

    bool has_failed_attempt() const { return handed_.front().has_failed_attempt; }

private:
    std::array<std::pair<Version const*, Baseline*>, 2> baselines()
    {
        return {{{&from_, &predecessor_}, {&to_, &successor_}}};
    }

    void add_runs(std::uint64_t seed)
    {
        if (std::optional<InstanceTrace> trace = scenario_.hand_over(from_, to_, point_, seed)) {
            handed_.push_back(*std::move(trace));
        }
        for (auto const& [version, baseline] : baselines()) {
            if (auto const* const trace =
                    trace_in(scenario_.alone(*version, seed), point_.instance)) {
                baseline->runs.push_back(*trace);
            }
        }
    }

    // A restart loses what is not in the store, such as the state of a stand-in, in one version
    // too.
    void add_restarts(std::uint64_t seed)
    {
        for (auto const& [version, baseline] : baselines()) {
            if (auto trace = scenario_.hand_over(*version, *version, point_, seed)) {
                baseline->runs.push_back(*std::move(trace));
            }
        }
    }

    TraceMatch match(std::size_t index) const
    {
        return std::max(match_trace(handed_, index, predecessor_),
                        match_trace(handed_, index, successor_));
    }

    // Returns why a missing match proves nothing, or an empty string.
    std::string reason_for_doubt()
    {
        std::string const& title = handed_.front().title;
        for (Version const* const version : {&from_, &to_}) {
            ReplayProgress const& alone = scenario_.alone(*version, 0);
            if (!alone.unreadable_input.empty()) {
                return fmt::format("{} cannot read the test's {}", version->title(),
                                   alone.unreadable_input);
            }
            if (trace_in(alone, point_.instance) == nullptr) {
                return fmt::format("{} does not start {}", version->title(), title);
            }
        }
        if (match(0) == TraceMatch::partial) {
            return fmt::format("{} {} in {} alone, {} in {} alone, and {} with the handover", title,
                               describe_end(predecessor_.runs.front()), from_.title(),
                               describe_end(successor_.runs.front()), to_.title(),
                               describe_end(handed_.front()));
        }
        for (std::size_t index = 1; index < handed_.size(); ++index) {
            if (match(index) != TraceMatch::none) {
                return fmt::format("what {} does depends on chance", title);
            }
        }
        return {};
    }

    Scenario& scenario_;
    Version const& from_;
    Version const& to_;
    HandoverPoint const point_;
    TraceRuns handed_;
    Baseline predecessor_;
    Baseline successor_;
};

// Chooses the points at which a test is handed over, and checks the outcome of each.
class OutcomeCheck {
public:
    OutcomeCheck(Version const& older, Version const& newer, Report& report,
                 RehearsalProgress& progress)
        : old_(older), new_(newer), report_(report), progress_(progress)
    {}

    void run(std::vector<RehearsedTest> const& tests)
    {
        for (RehearsedTest const& test : tests) {
            ++test_counts_[test.title];
            add_scenario(test);
        }
        for (Scenario& scenario : scenarios_) {
            check(scenario, old_, new_);
        }
        note_gaps();
        for (Scenario& scenario : scenarios_) {
            if (!report_.fails_upgrade()) {
                check(scenario, new_, old_);
            }
        }
        for (auto const& [place, reason] : doubts_) {
            report_.note(fmt::format("outcome {} {}", place.second, place.first),
                         fmt::format("the outcome of {} at {} could not be compared, because {}",
                                     place.first ? "an upgrade" : "a rollback", place.second,
                                     reason));
        }
    }

private:
    using DirectedPlace = std::pair<bool, std::string>; // the flag is true for an upgrade

    void add_reached(Version const& version, Traces const& traces)
    {
        for (auto const& [instance, trace] : traces) {
            for (auto const& entry : trace.visits) {
                reached_[&version].insert(place_of_step(instance.type, entry.first));
            }
        }
    }

    void add_scenario(RehearsedTest const& test)
    {
        Version const& author = *test.version;
        std::string const origin = fmt::format("in {}'s test \"{}\"", author.title(), test.title);
        progress_.show(fmt::format("recording the test \"{}\"", test.title));
        try {
            StepResult const written = author.run({Step::script, 0, test.index});
            add_reached(author, written.progress.traces);
            if (written.script.inputs.empty()) {
                return;
            }
            Scenario scenario(written.script, origin);
            scenario.remove_live_inputs(author);
            if (std::ranges::count(scenarios_, scenario.script(), &Scenario::script) == 0) {
                add_reached(old_, scenario.alone(old_, 0).traces);
                add_reached(new_, scenario.alone(new_, 0).traces);
                scenarios_.push_back(std::move(scenario));
            }
        } catch (StepEnded const& ended) {
            report_.note("outcomes " + origin, fmt::format("no outcomes were compared {}: {}",
                                                           origin, ended.defect.text));
        }
    }

    // Chooses the first few visits of each step and its last visit, for a few instances of each
    // group that takes the same steps in both versions. A rollback needs a step that the old
    // version has.
    static std::vector<HandoverPoint> choose_points(Scenario& scenario, Version const& from,
                                                    Version const& to)
    {
        std::vector<HandoverPoint> points;
        std::map<std::string, std::size_t> alike;
        for (auto const& [instance, trace] : scenario.alone(from, 0).traces) {
            std::set<std::string> const known = step_set(to, instance.type);
            std::string path = instance.type;
            for (InstanceTrace const* one : {&trace, trace_in(scenario.alone(to, 0), instance)}) {
                for (auto const& [step, count] : (one != nullptr ? *one : trace).visits) {
                    path += fmt::format("\n{} {}", step, std::min(count, max_repeated_points));
                }
            }
            if (known.empty() || ++alike[path] > max_alike_instances) {
                continue;
            }
            for (HandoverPoint const& point : trace.points) {
                bool const is_last =
                    trace.fate != Fate::loops && point.visit == trace.visits.at(point.step);
                if ((point.visit <= max_repeated_points || is_last) &&
                    point.signals <= max_repeated_points &&
                    (to.is_new || known.contains(point.step))) {
                    points.push_back(point);
                }
            }
        }
        return points;
    }

    void check(Scenario& scenario, Version const& from, Version const& to)
    {
        std::vector<HandoverPoint> const points = choose_points(scenario, from, to);
        for (std::size_t index = 0; index < points.size(); ++index) {
            HandoverPoint const& point = points[index];
            DirectedPlace const place{to.is_new, place_of_step(point.instance.type, point.step)};
            if (to.is_new && (report_.has_finding_at(place.second) ||
                              report_.has_finding_at(point.instance.type))) {
                decided_.insert(place);
            }
            if (!decided_.contains(place)) {
                progress_.show(fmt::format("{} {} of {} in \"{}\"",
                                           to.is_new ? "upgrade" : "rollback", index + 1,
                                           points.size(), scenario.script().test));
                check_point(scenario, from, to, point);
            }
        }
    }

    void check_point(Scenario& scenario, Version const& from, Version const& to,
                     HandoverPoint const& point)
    {
        DirectedPlace const place{to.is_new, place_of_step(point.instance.type, point.step)};
        Defect defect{DefectKind::changed_outcome, place.second, "", "", point.instance.type};
        try {
            PointCheck check(scenario, from, to, point);
            PointVerdict verdict = check.run();
            if (verdict.kind == PointVerdict::different && check.has_failed_attempt() &&
                test_counts_[scenario.script().test] == 1) {
                verdict.text +=
                    "\n    an effect fails, perhaps because only one version has this test and its "
                    "stand-ins";
            }
            if (verdict.kind == PointVerdict::unknown) {
                doubts_.try_emplace(place, fmt::format("{}, {}", scenario.origin(), verdict.text));
            } else if (verdict.kind != PointVerdict::not_reached) {
                ++report_.totals.outcomes;
                compared_.insert(place);
            }
            if (verdict.kind != PointVerdict::different) {
                return;
            }
            // A refusal by the old version changes the outcome although the code is the same.
            if (from.is_new) {
                auto const refusals = scenario.refusals(from, to, point);
                for (Defect const& refusal : refusals) {
                    report_.add(Direction::rollback, refusal, scenario.origin());
                }
                if (!refusals.empty()) {
                    return;
                }
            }
            defect.text = fmt::format(
                "{}, handed over at the step \"{}\", does what neither version does alone{}",
                scenario.alone(from, 0).traces.at(point.instance).title, point.step, verdict.text);
        } catch (StepEnded const& ended) {
            defect.kind = ended.defect.kind;
            defect.text = ended.defect.text;
        }
        decided_.insert(place);
        doubts_.erase(place);
        report_.add(place.first ? Direction::upgrade : Direction::rollback, defect,
                    scenario.origin());
    }

    // A step of the new version is named only if the old version's list does not have it.
    void note_gaps()
    {
        std::set<std::string> named;
        for (Version const* const version : {&old_, &new_}) {
            for (Schema const& schema : version->schemas) {
                std::vector<std::string> unreached;
                for (std::string const& step : steps_of(schema, /*includes_retired=*/false)) {
                    DirectedPlace const place{/*is_upgrade=*/true,
                                              place_of_step(schema.name(), step)};
                    if (!reached_[version].contains(place.second)) {
                        if (named.insert(place.second).second) {
                            unreached.push_back('"' + step + '"');
                        }
                    } else if (!version->is_new && !compared_.contains(place) &&
                               !decided_.contains(place)) {
                        doubts_.try_emplace(place, "no replay of a test stores an instance there");
                    }
                }
                if (!unreached.empty()) {
                    report_.note(fmt::format("steps {} {}", schema.name(), version->is_new),
                                 fmt::format("in {}, no test reaches these steps of {}: {}",
                                             version->title(), schema.name(),
                                             fmt::join(unreached, ", ")));
                }
            }
        }
    }

    Version const& old_;
    Version const& new_;
    Report& report_;
    RehearsalProgress& progress_;
    std::vector<Scenario> scenarios_;
    std::map<std::string, int> test_counts_; // how many of the two versions have each title
    std::map<Version const*, std::set<std::string>> reached_;
    std::set<DirectedPlace> compared_;
    std::set<DirectedPlace> decided_; // these have a finding
    std::map<DirectedPlace, std::string> doubts_;
};

} // namespace

std::vector<std::string> steps_of(Schema const& schema, bool includes_retired)
{
    std::vector<std::string> names;
    if (schema.is_workflow()) {
        for (json::value const& step : schema.facts.at("workflow").at("steps").as_array()) {
            std::string name = string_of(step.at("name"));
            if (!name.empty() && (includes_retired || !step.as_object().contains("retired"))) {
                names.push_back(std::move(name));
            }
        }
    }
    return names;
}

void compare_outcomes(Version const& older, Version const& newer,
                      std::vector<RehearsedTest> const& tests, Report& report,
                      RehearsalProgress& progress)
{
    if (std::ranges::any_of(older.schemas, &Schema::is_workflow)) {
        OutcomeCheck(older, newer, report, progress).run(tests);
    }
}

} // namespace janus::tool
