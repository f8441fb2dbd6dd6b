#pragma once
// Activation is the interface through which a turn drives a grain. It decides when the grain
// activates, waits for a commit, and deactivates. Use it only in the turns of the grain's cell.

#include <cstdint>
#include <exception>
#include <memory>
#include <string_view>

#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/errors/exit_reason.hpp>

namespace janus::detail {

class GrainActivation;
class TaskEffectQueue;

/// The name of the error with which a grain ends if it crashes in a turn that is repeated.
inline constexpr std::string_view repeated_turn_failed = "PostFailed";

class Activation {
public:
    // What the turn must do next.
    enum class Step : std::uint8_t {
        proceed,
        wait,             // park until the cell is woken
        wait_for_message, // park until the cell is woken or a message arrives
        failed,           // crash with `failure()`
        begin_turn,       // a turn that the runtime starts, instead of the next message
        yield,            // let other actors run first
        hibernate,        // call `hibernate`
        sleep,            // deactivate the grain
        discard           // end the incarnation without its hooks; see `is_provisional`
    };
    // What the grain is about to wait for.
    enum class Wait : std::uint8_t {
        message,     // the grain waits for its next message
        interleaved, // an interleaved message is done, and the interrupted one resumes
        independent, // nothing that the grain has sent can end the wait; see WaitsFor
        entries,     // the grain reads a table, and commits and releases nothing meanwhile
        other
    };

    // Called while the grain is inactive. Returns `proceed` if the grain is activating and now has
    // a body, and `wait` if it cannot activate yet.
    virtual Step try_activate() = 0;
    // Tries to release the cell of an inactive grain. If it returns true, the cell and this object
    // are gone and must not be touched.
    virtual bool try_release() = 0;
    // Called after the step `hibernate`. Tries to release the cell like `try_release`, but the
    // grain stays logically active.
    virtual bool hibernate() = 0;
    // Called before the grain waits. Starts and awaits commits, and releases held effects.
    virtual Step before_wait(Wait wait) = 0;
    // Returns whether changes of earlier turns are still uncommitted. If so, the cell is woken
    // after their commit.
    virtual bool has_unstored_turns() const noexcept = 0;
    // Returns the error after the step `failed`.
    virtual std::exception_ptr failure() const = 0;
    // Returns the error for the requests in progress if the incarnation ends abnormally now.
    virtual AskError error_for_callers() const = 0;
    /// After the step `sleep`, returns the reason that the grain's monitors will get.
    virtual ExitReason exit_reason() const = 0;
    /// After the step `begin_turn`, returns the hook to run before the next message. If the result
    /// is empty, the grain must be resumed at once to take the first message of its mailbox.
    virtual Behaviour begin_turn() = 0;
    /// Called just before the grain resumes from a wait for a message.
    virtual void begin_message() noexcept = 0;
    /// Returns true if the runtime would repeat the present turn after a crash.
    virtual bool repeats_turn() const = 0;
    // These bracket a message that is handled in the middle of another message. In between, change
    // tracking covers only the inner message. Pass the result of the first to the second.
    virtual bool begin_interleaved() noexcept = 0;
    virtual void end_interleaved(bool untouched) noexcept = 0;
    // Called when the incarnation has ended. The grain is inactive afterwards.
    virtual void ended(Phase phase, ExitReason const& reason) = 0;
    // Returns the buffer that holds a turn's messages and replies back until its commit.
    virtual EffectBuffer* effects() = 0;
    /// Implements the function `note_outgoing`.
    virtual void note_outgoing(Envelope& message) = 0;
    /// Returns the queue for the effects of the tasks of the grain, which must be active.
    virtual std::shared_ptr<TaskEffectQueue> task_effect_queue() = 0;
    // Returns this object for the layers that know grains; see `activation_of`.
    virtual GrainActivation& grain_activation() noexcept = 0;
    /// Returns true while the incarnation has had no effect, and its message can run again. Its
    /// failure is then no crash.
    virtual bool is_provisional() const = 0;
    /// Returns true if monitors must not fire, because the incarnation is provisional or has only
    /// denied requests.
    virtual bool ends_unnoticed(ExitReason const& reason) const = 0;

protected:
    Activation() = default;
    virtual ~Activation() = default;
};

/// Shows the running grain, if any, a message of the program that does not enter the grain's
/// EffectBuffer as it is, such as a post or a publication. The grain may then refuse its turn.
void note_outgoing(Envelope& message);

} // namespace janus::detail
