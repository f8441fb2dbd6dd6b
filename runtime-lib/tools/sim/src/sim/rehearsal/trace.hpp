#pragma once
// The data with which a rehearsal compares the outcomes of workflows. A Script is what a test does
// to the grains, and an InstanceTrace is what one workflow does in return. Times are milliseconds
// since 1970.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <janus/store.hpp>

namespace janus::detail::rehearsal {

/// A workflow may loop forever, so it is halted after this many steps beyond the end of its test.
inline constexpr std::int64_t max_steps_after_test = 100;

/// A message that a grain has received from an actor or a task that belongs to no grain.
struct ScriptInput {
    std::int64_t time_ms = 0;
    StoreKey receiver;
    std::string case_name;
    std::string message;       ///< An encoded StoredMessage.
    bool is_from_test = false; ///< False if the sender is a task or an actor that the test started.

    friend bool operator==(ScriptInput const&, ScriptInput const&) = default;
};

struct Script {
    std::string test;
    std::vector<ScriptInput> inputs;
    std::int64_t end_ms = 0; ///< When the test has ended.
    std::uint64_t turns = 0; ///< How many the test has taken.

    friend bool operator==(Script const& one, Script const& other)
    {
        return one.test == other.test && one.inputs == other.inputs;
    }
};

/// A number, a string or another part of a message. It may be secret, and is never shown.
struct ActionValue {
    std::string bytes;
    bool may_be_absent = false; ///< The message means the same in a version without this field.

    friend bool operator==(ActionValue const&, ActionValue const&) = default;
};

/// A call, a post or another thing that a workflow does, including its end.
struct Action {
    std::string kind; ///< Is equal for actions that can differ only in their values.
    std::string text; ///< Continues a sentence about the workflow. Secrets are masked.
    std::map<std::string, ActionValue> values = {}; ///< By the tags that lead to them.
};

/// A write of a running workflow, after which another version could take over.
struct HandoverPoint {
    StoreKey instance;
    std::string step;
    std::int64_t visit = 0;   ///< How often the instance has entered the step.
    std::int64_t signals = 0; ///< How many messages it has handled since it last did so.

    friend bool operator==(HandoverPoint const&, HandoverPoint const&) = default;
};

enum class Fate : std::uint8_t {
    ended,
    waits, ///< Nothing is left that could end its step.
    stuck,
    loops,      ///< It was halted after `max_steps_after_test`.
    interrupted ///< The replay has ended before the fate was known.
};

struct InstanceTrace {
    std::string title; ///< Such as `Order(1)`.
    std::vector<Action> actions;
    /// The actions of the latest attempt at the present step. A further attempt replaces them.
    std::vector<Action> attempt;
    std::map<std::string, std::int64_t> visits; ///< By step.
    std::vector<HandoverPoint> points;
    std::int64_t steps_after_test = 0;
    bool has_failed_attempt = false;
    Fate fate = Fate::interrupted;
    std::string step;  ///< Where the workflow is, unless it has ended.
    std::string error; ///< Why it is stuck.
};

using Traces = std::map<StoreKey, InstanceTrace>;

/// How far a replay has come.
struct ReplayProgress {
    std::size_t sent_inputs = 0;
    std::string unreadable_input; ///< The first message that the version could not read, if any.
    Traces traces;
};

struct Replay {
    Script script;
    HandoverPoint stop_at = {};   ///< By default the replay runs to its end.
    ReplayProgress progress = {}; ///< That of the replay which has left the snapshot.
    StoreKey subject = {};        ///< If this names a workflow, the other traces may be incomplete.
};

} // namespace janus::detail::rehearsal
