#include "trace_match.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::tool {

namespace {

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

} // namespace

std::string describe_end(InstanceTrace const& trace)
{
    return trace.fate == Fate::ended ? "ends" : text_of_fate(trace);
}

TraceMatch match_trace(TraceRuns const& handed, std::size_t index, Baseline const& baseline)
{
    TraceMatch best = TraceMatch::none;
    for (InstanceTrace const& alone : baseline.runs) {
        best = std::max(best, TracePair{handed, handed[index], baseline, alone}.match());
    }
    return best;
}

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

} // namespace janus::tool
