#pragma once
// A workflow is a grain whose hook `on_run` has been turned into a state machine. The generated
// member `janus_resume` runs one segment: it takes the outcome of the step at which the workflow
// is, and continues until it enters the next step or ends. The static member `janus_steps` is its
// `WorkflowTable`, and the member `frame` has its variables. `janus_workflow` returns the
// `WorkflowMembers`, and `actor_traits` names the protocol as `workflow`.
// See docs/internals/workflow-runtime.md.
//
// These functions are used by generated code. They act on the running grain, and never wait.

#include <array>
#include <cstdint>
#include <memory>
#include <source_location>
#include <utility>

#include <janus/cancel_token.hpp>
#include <janus/detail/grain/workflow_type.hpp>

namespace janus {

/// Says how far a workflow is. The last three values are final.
enum class WorkflowStatus : std::int32_t { New, Running, Stuck, Done, Failed, Cancelled };

/// Describes `WorkflowStatus` for printing and encoding.
template <> struct type_info<WorkflowStatus> {
    /// The name of the type.
    static constexpr std::string_view name = "WorkflowStatus";
    /// The values and their names.
    static constexpr std::array<EnumCase<WorkflowStatus>, 6> cases{
        {{WorkflowStatus::New, "New"},
         {WorkflowStatus::Running, "Running"},
         {WorkflowStatus::Stuck, "Stuck"},
         {WorkflowStatus::Done, "Done"},
         {WorkflowStatus::Failed, "Failed"},
         {WorkflowStatus::Cancelled, "Cancelled"}}};
};

// -- The arms of the protocol

/// Handles `Start`. Refuses the message with `AlreadyFailed` or `AlreadyCancelled` if the workflow
/// has ended so, otherwise with `AlreadyStarted` if it has another input, and with
/// `MessageTooLarge` if the input has more than 4 MiB.
template <class In> void workflow_start(In input)
{
    auto& field = *static_cast<Option<In>*>(detail::workflow_input_field(detail::wire_type<In>));
    if (field.is_none()) {
        detail::start_workflow(
            detail::make_untyped<In>(std::move(input)), &field, [](void* to, void const* from) {
                static_cast<Option<In>*>(to)->emplace(*static_cast<In const*>(from));
            });
        return;
    }
    if constexpr (requires { bool{input == input}; }) {
        if (*field == input) {
            return detail::repeat_start(/*has_same_input=*/true);
        }
    }
    // An input with a NaN does not equal itself.
    detail::repeat_start(janus::encode(*field) == janus::encode(input));
}
/// Handles `Result`. The reply is sent once the workflow has ended.
template <class Out> void workflow_result(Reply<Out> const& reply)
{
    detail::await_workflow_result(reply.reply_slot());
}
/// Handles `Cancel`. Does nothing if the workflow has ended.
void workflow_cancel();

// -- Beginning a segment

/// Returns where `janus_resume` continues. Position 0 is the start, and the next ones continue with
/// the outcomes of the steps, in the order of the table. Each step that `can_restart` then has a
/// further position, at which the code must enter that step again, with newly evaluated arguments.
/// Makes the workflow `Stuck` unless this version has the instance's step and deferred blocks, and
/// the instance has the variables that the step needs.
template <class Position> Position workflow_position()
{
    return static_cast<Position>(detail::position_of_workflow());
}

// -- Entering a step, which is named as in the table. The segment then returns, unless it has a
// condition to evaluate.

/// Enters `step.run`, or prepares its next attempt. `effect` must own its captures, because it runs
/// on any thread while the grain handles messages. `timeout` applies to each attempt. If it is not
/// positive, the step fails with `Timeout` instead. Panics unless `attempts` is positive.
template <class F>
void workflow_run(std::string_view name, F effect, std::int64_t attempts = 10,
                  Duration timeout = minutes(1))
{
    detail::enter_effect(name, detail::own_effect(new detail::StepEffectOf<F>(std::move(effect))),
                         attempts, timeout);
}
/// Enters `step.ask`. `grain` is a `GrainRef` or an `ActorRef`, and `message` is as for `ask`.
template <class Ref, class P> void workflow_ask(std::string_view name, Ref const& grain, P message)
{
    using Protocol = typename detail::ProtocolFor<typename Ref::message, P>::type;
    detail::GrainId const receiver = detail::id_of_reference(grain);
    detail::enter_call(name, receiver, detail::make_envelope<Protocol>(std::move(message)));
}
/// Enters `step.sleep` for a length of time.
void workflow_sleep(std::string_view name, Duration time);
/// Enters `step.sleep` until a point in time, which may have passed.
void workflow_sleep(std::string_view name, Timestamp time);
/// Enters `step.until`, which fails with `Timeout` after `timeout` if there is one.
void workflow_until(std::string_view name, Option<Duration> timeout = none);
/// Enters `step.join`. `child` is a `GrainRef` or an `ActorRef`.
template <class Ref> void workflow_join(std::string_view name, Ref const& child)
{
    detail::enter_join(name, detail::id_of_reference(child));
}

// -- Continuing after a step

/// Returns whether `step.until` still needs the value of its condition.
bool workflow_is_waiting();
/// Returns whether the segment may take the outcome of `step.until`, given the present value of its
/// condition. That is never so in the segment that has entered the step.
bool workflow_reached(bool condition);
/// Returns whether the step has ended with an error.
bool workflow_has_failed();
/// Returns the error of a step that has failed.
Error workflow_error();
/// Returns whether the step has ended with an error, and if so assigns that to `error`.
inline bool workflow_has_failed(Error& error)
{
    if (!workflow_has_failed()) {
        return false;
    }
    error = workflow_error();
    return true;
}
/// Calls `workflow_deferred_failed` if the step has failed.
void workflow_require_success();
/// Returns the outcome of the step that has ended. Panics if the stored value is not a `T`.
template <class T> Result<T, Error> workflow_outcome()
{
    using Value = typename Result<T, Error>::value_type;
    auto value = detail::default_to_decode<Value>();
    if (Option<Error> error = detail::read_step_outcome(&value, detail::wire_type<Value>)) {
        return failure(*std::move(error));
    }
    return Result<T, Error>(std::move(value));
}
/// Returns the result of a step that has succeeded. Panics if the stored value is not a `T`.
template <class T> T workflow_value()
{
    return *workflow_outcome<T>();
}

// -- Deferred blocks, each of which is named by one of its steps

/// Registers the block, unless it is retired.
void workflow_defer(std::string_view name);
/// Returns whether the instance has registered the block, and so must run it now. Makes the
/// workflow `Stuck` if it has, but lacks a variable of the block.
bool workflow_is_deferred(std::string_view name);

// -- Effects and loops

/// Implements `step.id()`, which is the same in all attempts at one step and differs between all
/// others. Panics unless the caller is the effect of `step.run`, or one of its tasks.
String workflow_step_id();
/// Implements `step.cancel_token()`. The token is cancelled once the workflow's `Cancel` is stored,
/// unless the step is deferred. Panics as `workflow_step_id` does.
CancelToken workflow_cancel_token();
/// Ends an iteration of a `loop` or a `while` that has steps. Makes the workflow `Stuck` if such
/// loops have caught `Cancelled` 1,000 times, because they would commit without end.
void workflow_repeat();

// -- Ending

/// Ends the workflow with a result.
template <class Out = Unit> void workflow_return(Out value = {})
{
    static_cast<Option<Out>*>(detail::workflow_output_field(detail::wire_type<Out>))
        ->emplace(std::move(value));
    detail::complete_workflow();
}
/// Ends the workflow with an error, after its deferred code has run.
void workflow_fail(Error error);
/// Undoes the segment like a panic. The workflow is `Stuck` until a later try succeeds.
[[noreturn]] void workflow_stuck(String const& reason);
/// Does the same for an error that leaves deferred code. If the segment has begun with the failure
/// of a deferred step, the next try repeats that step.
[[noreturn]] void workflow_deferred_failed(Error const& error);

} // namespace janus
