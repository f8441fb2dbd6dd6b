#pragma once
// Activation: an actor that can sleep, as its turn sees it: a grain. It decides when the actor
// wakes, waits for its state to be stored, and sleeps again. Only in the turns of its own cell.

#include <cstdint>
#include <exception>

#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/values/exit_reason.hpp>

namespace janus::detail {

class Activation {
public:
    // The turn's next step.
    enum class Step : std::uint8_t {
        proceed,
        wait,             // until it is woken
        wait_for_message, // or that
        failed,
        fire_reminder,
        hibernate,
        sleep
    };
    enum class Wait : std::uint8_t {
        message,     // for the next one
        interleaved, // the same in the middle of another message, which goes on then
        other
    };

    // It is asleep. `proceed`: it has a reason to wake up, and now has a body; `wait`: it cannot
    // yet.
    virtual Step try_activate() = 0;
    // Asleep, and nothing here is worth keeping: true if the cell was given back and this object is
    // gone. Neither may be touched then.
    virtual bool try_release() = 0;
    // The same after `hibernate`, though it stays awake.
    virtual bool hibernate() = 0;
    // The actor is about to wait. Starts and awaits commits, and lets held effects out.
    virtual Step before_wait(Wait wait) = 0;
    // What earlier turns have changed is not stored yet; the actor is woken when it is.
    virtual bool has_unstored_turns() const noexcept = 0;
    // After `failed`.
    virtual std::exception_ptr failure() const = 0;
    /// After the step `fire_reminder`, returns the hook to run before the next message.
    virtual Behaviour fire_reminder() = 0;
    // A message is handled in the middle of another one; what is said about changes then is about
    // that one only.
    virtual bool begin_interleaved() noexcept = 0;
    virtual void end_interleaved(bool untouched) noexcept = 0;
    // The incarnation is over; the identity sleeps.
    virtual void ended(Phase phase, ExitReason const& reason) = 0;
    // Messages and answers of a turn are held back here until its commit.
    virtual EffectBuffer* effects() = 0;

protected:
    Activation() = default;
    virtual ~Activation() = default;
};

} // namespace janus::detail
