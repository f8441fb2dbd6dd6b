#pragma once
// What the store holds of a workflow, and how another version of the program or a tool reads it.
// See docs/internals/workflow-runtime.md.

#include <compare>
#include <cstdint>
#include <tuple>
#include <vector>

#include <janus/codec.hpp>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/workflow.hpp>

#include "activation/part_kind.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_posts.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

// -- proofs of upgrades

/// The hashes of the code around a step, as they apply to one instance.
struct CodeHashes {
    std::uint64_t whole = 0;
    /// It is 0 if what the instance has done is not the beginning of a run of that version.
    std::uint64_t before = 0;
    std::uint64_t step = 0;
    std::uint64_t after = 0; ///< Includes the deferred blocks that the instance has registered.
    NewerFields newer = {};  ///< Comparisons ignore these fields.

    /// Accounts for a deferred block that is pending at the step. Call it for each, in order.
    void add_block(std::uint64_t hash, bool is_retired, bool is_registered)
    {
        constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15; // 2^64 / golden ratio
        if (is_registered) {
            after = after * odd_factor + hash;
        }
        // A run of this version registers exactly the pending blocks that are not retired.
        if (is_registered == is_retired) {
            before = 0;
        }
    }

    std::strong_ordering operator<=>(CodeHashes const& other) const
    {
        return std::tie(whole, before, step, after) <=>
               std::tie(other.whole, other.before, other.step, other.after);
    }
    bool operator==(CodeHashes const& other) const { return std::is_eq(*this <=> other); }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("whole", whole, "#1");
        archive& stored_field("before", before, "#2");
        archive& stored_field("step", step, "#3");
        archive& stored_field("after", after, "#4");
        newer.serialize_with(archive);
    }
};

/// What is known about an instance that continues in another version; see `prove_continuation`.
enum class Proof : std::uint8_t {
    none,
    as_stored, ///< The instance ends as it would have in the version whose hashes it has.
    as_running ///< All that it has done, it would also have done in the running version.
};

/// Decides whether an instance that continues in another version of its workflow still makes a
/// whole run of one version. `janusc schema diff` uses the function too. `restarts` says whether
/// the running version evaluates the arguments of the step again.
inline Proof prove_continuation(CodeHashes const& stored, CodeHashes const& running, bool restarts)
{
    bool const is_same_code = stored.whole == running.whole;
    bool const is_same_step = stored.step == running.step;
    if (stored.before != 0 && running.before != 0 &&
        (is_same_code || (stored.before == running.before && (is_same_step || restarts)))) {
        return Proof::as_running;
    }
    return is_same_code || (stored.after == running.after && (is_same_step || !restarts))
               ? Proof::as_stored
               : Proof::none;
}

// -- the hidden field

enum class StepPhase : std::uint8_t {
    waiting,   ///< For a time, a condition, a child or the next attempt. `Cancel` ends the wait.
    in_flight, ///< An attempt or a call has been committed, and its outcome has not.
    ended      ///< The step has its outcome, and the next segment is due.
};

/// The step at which a workflow is. Its times are in milliseconds since 1970.
struct StoredStep {
    String name; ///< The stored name.
    StepKind kind = StepKind::start;
    bool is_deferred = false;
    StepPhase phase = StepPhase::waiting;
    std::int64_t entered_at = 0;
    std::int64_t due_at = 0; ///< When the step needs its grain to be active, or 0 for never.
    std::int64_t timeout_ms = 0;
    std::int64_t attempts = 0;
    std::int64_t max_attempts = 0;
    PostNumber call = {};
    Option<StoredPost> request = {}; ///< The post of a join, to be repeated.
    StepOutcome outcome = {};        ///< Before the step ends, the error of the last attempt.
    /// The last attempt has ended together with its process, or the reply to the call is lost.
    bool was_lost = false;
    /// When a change was committed that the step's condition has not seen, or 0 if there is none.
    std::int64_t untested_since = 0;
    /// The `due_at` of a condition that has ended, which applies again if the condition turns
    /// false.
    std::int64_t deadline = 0;
    String new_name = {};   ///< The name in the source if `@was` has made it differ, or empty.
    CodeHashes hashes = {}; ///< Of the version that has entered the step last.
    NewerFields newer = {};

    String const& shown_name() const { return new_name.is_empty() ? name : new_name; }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("name", name, "#1");
        archive& stored_field("kind", kind, "#2");
        archive& stored_field("is_deferred", is_deferred, "#3");
        archive& stored_field("phase", phase, "#4");
        archive& stored_field("entered_at", entered_at, "#5");
        archive& stored_field("due_at", due_at, "#6");
        archive& stored_field("timeout_ms", timeout_ms, "#7");
        archive& stored_field("attempts", attempts, "#8");
        archive& stored_field("max_attempts", max_attempts, "#9");
        archive& stored_field("call", call, "#10");
        archive& stored_field("request", request, "#11");
        archive& stored_field("outcome", outcome, "#12");
        archive& stored_field("was_lost", was_lost, "#13");
        archive& stored_field("untested_since", untested_since, "#14");
        archive& stored_field("deadline", deadline, "#15");
        archive& stored_field("new_name", new_name, "#16");
        archive& stored_field("hashes", hashes, "#17");
        newer.serialize_with(archive);
    }
};

enum class StuckCause : std::uint8_t {
    code,           ///< Such as a panic.
    deferred_error, ///< Deferred code has returned an error.
    other_version,  ///< The running version lacks the instance's position or one of its variables.
    refused_change  ///< The code has changed a value with fields that only another version knows.
};

/// Says why a workflow is stuck.
struct StoredFailure {
    String reason;
    std::int64_t count = 0;      ///< Of the consecutive failures.
    std::int64_t retry_at = 0;   ///< It is 0 once the next try has begun.
    bool blames_step = false;    ///< A deferred step has failed, and not the segment after it.
    bool repeats_step = false;   ///< The try that has begun enters that step again.
    bool is_by_operator = false; ///< That try may repeat an effect with only one attempt.
    StuckCause cause = StuckCause::code;
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("reason", reason, "#1");
        archive& stored_field("count", count, "#2");
        archive& stored_field("retry_at", retry_at, "#3");
        archive& stored_field("blames_step", blames_step, "#4");
        archive& stored_field("repeats_step", repeats_step, "#5");
        archive& stored_field("is_by_operator", is_by_operator, "#6");
        archive& stored_field("cause", cause, "#7");
        newer.serialize_with(archive);
    }
};

/// Describes a step that the workflow has left.
struct PastStep {
    String name;
    StepKind kind = StepKind::start;
    bool is_deferred = false;
    std::int64_t entered_at = 0;
    std::int64_t duration_ms = 0;
    std::int64_t attempts = 0;
    String error = {}; ///< The name of the error, or empty.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("name", name, "#1");
        archive& stored_field("kind", kind, "#2");
        archive& stored_field("is_deferred", is_deferred, "#3");
        archive& stored_field("entered_at", entered_at, "#4");
        archive& stored_field("duration_ms", duration_ms, "#5");
        archive& stored_field("attempts", attempts, "#6");
        archive& stored_field("error", error, "#7");
    }
};

/// The value of a variable, outside the frame.
struct StoredVariable {
    Bytes field;  ///< Its key and its value, as a frame would hold them.
    Bytes layout; ///< The encoded layout of its type.
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("field", field, "#1");
        archive& stored_field("layout", layout, "#2");
        newer.serialize_with(archive);
    }
};

// StoredWorkflow is the hidden field that says where a workflow is. The variables are ordinary
// fields of the grain. All times are in milliseconds since 1970, and the enums' values are stored.
struct StoredWorkflow {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@workflow");
    static constexpr char const* foreign_key = "#19";

    std::int64_t started_at = 0;
    std::int64_t ended_at = 0;
    std::uint64_t run = 0;    ///< A random number, which tells the runs of one key apart.
    std::int64_t counter = 0; ///< Of the steps that have been entered.
    bool is_cancelled = false;
    StoredStep step;
    Option<StoredFailure> stuck;
    Option<Error> error;              ///< With which the workflow has ended.
    HashMap<GrainId, String> joiners; ///< The ids of the steps that wait for the result.
    Bytes history; ///< The latest PastSteps. They stay encoded, so that a commit only copies them.
    Bytes trace;   ///< The span of `Start`; see `SpanContext::to_bytes`.
    std::int64_t ignored_cancellations = 0;      ///< How often a loop has repeated since `Cancel`.
    String start_post;                           ///< The `post_id()` of `Start`, or empty.
    HashMap<String, std::int64_t> effect_counts; ///< How often the run has entered each effect.
    Set<String> variables; ///< The stored names of the members of the frame that have a value.
    Set<String> set_aside; ///< The variables whose values a version without them has left in place.
    /// The values of the variables in either set that the running version lacks or cannot read.
    HashMap<String, StoredVariable> foreign;
    Set<String> deferred; ///< The steps of the deferred blocks that are registered.
    /// The children that have refused the latest `Start` from this grain. Their results belong to
    /// other runs.
    HashMap<GrainId, TurnOutcome> refused_starts;
    NewerFields newer = {};

    bool has_ended() const { return ended_at != 0; }
    bool is_live() const { return started_at != 0 && !has_ended(); }
    /// Returns true while a stuck workflow waits for its next try.
    bool is_paused() const { return stuck.is_some() && stuck->retry_at != 0; }
    bool is_at(StepKind kind, StepPhase phase) const
    {
        return is_live() && step.kind == kind && step.phase == phase;
    }
    bool awaits_condition() const
    {
        return is_at(StepKind::until, StepPhase::waiting) && !is_paused();
    }
    bool has_untested_condition() const { return step.untested_since != 0 && awaits_condition(); }
    WorkflowStatus status() const;
    /// Returns the text for the column `error`.
    String error_text() const;
    /// Returns when the workflow needs its grain to be active, or 0 for never.
    std::int64_t due_time() const;
    /// Identifies the present step among those of all runs, even lost ones.
    String step_id() const;
    /// Returns `step.id()`, which stays the same if lost commits make the step run again.
    String effect_id() const;
    /// Moves the present step to the history.
    void leave_step(std::int64_t now);
    /// Returns the history, the oldest step first.
    std::vector<PastStep> past_steps() const;

    /// The fields that seldom change come last, because PostgreSQL does not log the unchanged end
    /// of a row.
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("counter", counter, "#4");
        archive& stored_field("step", step, "#6");
        archive& stored_field("history", history, "#10");
        archive& stored_field("variables", variables, "#15");
        archive& stored_field("effect_counts", effect_counts, "#14");
        archive& stored_field("deferred", deferred, "#17");
        archive& stored_field("stuck", stuck, "#7");
        archive& stored_field("ended_at", ended_at, "#2");
        archive& stored_field("error", error, "#8");
        archive& stored_field("is_cancelled", is_cancelled, "#5");
        archive& stored_field("ignored_cancellations", ignored_cancellations, "#12");
        archive& stored_field("joiners", joiners, "#9");
        archive& stored_field("refused_starts", refused_starts, "#18");
        archive& stored_field("set_aside", set_aside, "#16");
        archive& stored_field("foreign", foreign, foreign_key);
        archive& stored_field("start_post", start_post, "#13");
        archive& stored_field("trace", trace, "#11");
        archive& stored_field("run", run, "#3");
        archive& stored_field("started_at", started_at, "#1");
        newer.serialize_with(archive);
    }
};

/// Returns the name of the function of `step`, such as `run`.
std::string_view name_of_step_kind(StepKind kind);
/// Cuts a text to the length that a column and the log can take.
String shorten_error_text(std::string_view text);

/// Holds the StoredWorkflow in a grain's state, and tracks whether it must be written.
class WorkflowField final : public HiddenField, public Pooled {
public:
    static constexpr int rank = field_rank::workflow;

    StoredWorkflow const& stored() const { return stored_; }
    /// Returns the value for a change, which the next commit then stores.
    StoredWorkflow& edit()
    {
        is_changed_ = true;
        return stored_;
    }

    bool is_bookkeeping() const override { return false; }
    bool is_empty() const override
    {
        return !stored_.has_ended() && !has_pending_work() && stored_.refused_starts.is_empty();
    }
    bool is_changed() const override { return is_changed_; }
    bool has_pending_work() const override
    {
        return stored_.is_live() || !stored_.joiners.is_empty();
    }
    std::int64_t due_time() const override;
    void write(StateWriter& writer) const override;
    void show(StateParts& parts) const override;
    void note_written() override { is_changed_ = false; }
    void roll_back(StateReader& written) override;
    void erase() override;

    /// Counts how often the grain's state has been erased or rolled back.
    std::uint32_t resets = 0;

private:
    StoredWorkflow stored_;
    bool is_changed_ = false;
};

// -- the posts with which a parent waits for another workflow

inline constexpr std::string_view join_protocol = "@Workflow";

/// The content of the notices `Join` and `JoinAgain`, which have the parent, and of `Joined`, which
/// has the outcome.
struct JoinNotice {
    String step_id;
    GrainId parent;
    StepOutcome outcome = {};

    /// Returns the post that fails the join of a parent whose child has lost its state.
    static StoredPost of_removed_child(GrainId const& parent, String const& step_id)
    {
        JoinNotice const notice{step_id, {}, {Error(AskError{AskError::ActorDead{}})}};
        return notice.to_post(parent, "Joined");
    }
    StoredPost to_post(GrainId const& receiver, char const* case_name) const
    {
        std::string const bytes = encode(*this).unwrap();
        return {receiver,
                {String(join_protocol), 1, String(case_name), Bytes(std::string_view(bytes))},
                PostKind::notice};
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("step_id", step_id, "#1");
        archive& stored_field("parent", parent, "#2");
        archive& stored_field("outcome", outcome, "#3");
    }
};

// -- reading a row; any thread may call these functions

/// Fits the variables in the row of a workflow to the program, before that row is decoded. Releases
/// add, remove and retype variables as a matter of course, so each variable is judged by itself,
/// and none can make a row unreadable.
///
/// Returns a copy of the folded row, whose frame has exactly the program's variables. Each variable
/// that has a value is either in that frame or in `StoredWorkflow::foreign`. Returns nothing if the
/// row needs no change, or is damaged. Without `receiver.decode`, variables are judged by their
/// types alone. Without `receiver.encode`, the frame lacks the variables that have no value.
std::optional<StoreRow> fit_frame(StoreRow const& row, StateTypes const& types,
                                  RowReceiver const& receiver);

/// Returns the progress of the workflow in an encoded state, for the dashboard and `janusc state`,
/// or null if the state has none. The result holds no values of the program. `fields` is the JSON
/// of that state, which has the type `type`. It loses the hidden field, and the variables that have
/// no value at the present step.
schema::json::value extract_workflow_json(std::string_view bytes, schema::Type type,
                                          schema::json::object& fields);

} // namespace janus::detail
