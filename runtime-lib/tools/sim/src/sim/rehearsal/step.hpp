#pragma once
// A rehearsal needs two versions of a program, and so consists of steps, each of which runs in a
// process of one version. This header defines the data that `janus-state` exchanges with the steps.
// Both are always built from the same Janus. See docs/internals/rehearsal.md.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "store/memory_tables.hpp"

namespace janus::detail::rehearsal {

// -- The outcomes of workflows
// A Script is what a test does to the grains, and an InstanceTrace is what one workflow does in
// return. Times are milliseconds since 1970.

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

// -- The steps, their requests and their results

using Rows = std::map<StoreKey, StoreRow>;

/// A call with a key, whose outcome its grain has stored.
struct RecordedCall {
    StoreKey grain;
    std::string key;
    std::string message;    ///< An encoded StoredMessage.
    std::string error = {}; ///< The text of the stored error, or empty.
    std::string reply = {};
    std::int64_t expires_at_ms = 0;
};

/// What one version leaves to the next.
struct Snapshot {
    Rows rows;
    std::int64_t time_ms = 0; ///< The time since 1970.
    std::vector<RecordedCall> calls;
    std::set<std::string> handled_posts; ///< The `post_id()` of posts that must not run again.
    std::string test = {}; ///< The test whose settings apply, or empty for a real store.
    decltype(MemoryTables::live) tables = {};
};

enum class Step : std::uint8_t {
    list,   ///< Returns the titles of the tests.
    record, ///< Runs a test, and returns the store as it was at a moment that the seed chooses.
    load,   ///< Decodes every row and pending post without running a hook or a handler.
    work,   ///< Finishes the posts, repeats the calls, activates the grains, fires the reminders.
    script, ///< Runs a test, and returns the messages that it sends to grains.
    replay, ///< Sends those messages, and returns what the workflows do.
};

enum class DefectKind : std::uint8_t {
    failed_test,
    ended_process,
    schema,
    unreadable_grain,
    missing_grain,
    lost_value,
    changed_value,
    crash,
    unreadable_post,
    stranded_post,
    returned_post,
    dead_post,
    repeated_post,
    changed_effect,
    stuck_reminder,
    idle_reminder,
    refused_change, ///< A value has fields that only the other version knows.
    refused_call,   ///< The new version sets such a field in a type that calls or replies contain.
    forgotten_key,
    stranded_workflow, ///< The version lacks its step or deferred block, or needs a new variable.
    stuck_workflow,    ///< It is stuck for any other reason, such as a panic.
    changed_outcome,   ///< After a handover, a workflow does what neither version does alone.
    duplicate_value,   ///< Two grains have the same value in a unique index.
};

/// Something that went wrong in one grain.
struct Defect {
    DefectKind kind = {};
    std::string place; ///< A type, field or case, such as `main.Account.city`.
    std::string text;  ///< A sentence that names the grain.
    /// Is equal for the same defect of the same grain in both versions, despite renamings.
    std::string identity = {};
    /// If `place` is a step, its workflow, which `--accept` may name instead.
    std::string workflow = {};
};

/// A grain as one version sees it after loading its row.
struct LoadedGrain {
    std::string title;       ///< Such as `Account("ann")`.
    std::string fields;      ///< The encoded fields that the version knows.
    bool has_fields = false; ///< False if the row is unreadable, or holds only posts.
    bool is_in_post = false; ///< True if it is the sender or the receiver of a pending post.
};

/// A pending post whose bytes change when a version decodes it and encodes it again.
struct RereadPost {
    std::string title;
    std::string protocol;
    std::string stored;
    std::string reread;
};

struct StepRequest {
    Step step = Step::list;
    std::uint64_t seed = 1;
    std::size_t test = 0; ///< For `record` and `script`, an index into the titles.
    Replay replay = {};
};

struct StepResult {
    std::vector<std::string> tests;
    /// After `load`, the rows as the version would write them. After `work`, the store before the
    /// clock was advanced to the reminders. After `replay`, the store at `Replay::stop_at`, or no
    /// rows if that point was not reached.
    Snapshot snapshot;
    Snapshot after_reminders;
    std::map<StoreKey, LoadedGrain> grains;
    std::vector<RereadPost> reread_posts;
    std::vector<Defect> defects;
    std::size_t posts = 0; ///< These four count the work that `work` has found.
    std::size_t reminders = 0;
    std::size_t calls = 0;
    std::size_t workflows = 0;
    /// After `replay`, it has the messages that actors other than grains have sent of their own
    /// accord.
    Script script;
    ReplayProgress progress;
};

std::string encode_request(StepRequest const& request, Snapshot const& snapshot);
std::string encode_result(StepResult const& result);
/// These return false if the bytes are incomplete.
bool decode_request(std::string_view bytes, StepRequest& request, Snapshot& snapshot);
bool decode_result(std::string_view bytes, StepResult& result);

/// Sends an encoded request or result over a socket. Returns false if the other process has ended.
bool send_frame(int socket, std::string_view bytes);
/// Waits for the bytes of one `send_frame`. Returns nothing if the other process has ended.
std::optional<std::string> receive_frame(int socket);

} // namespace janus::detail::rehearsal
