#pragma once
// What ends the waits of an actor early: the cancellation of its task or of a nursery, and a stop.

#include <cstdint>
#include <exception>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/timer.hpp>

namespace janus::detail {

// A Scope is an open nursery as seen by the cell that opened it. A cell's scopes form a stack,
// innermost first, which only the cell's own turn touches. Cancelling a scope cancels both its
// tasks and its block.
class Scope : public Cancellable {
public:
    virtual ~Scope() = default;

    // Ends the tasks because the block's frames, which they may refer to, are about to be
    // destroyed.
    virtual void abandon() noexcept = 0;
    // Passes the cell's stop deadline on to the tasks; see `begin_stop_grace`.
    virtual void notify_stop(std::int64_t limit) = 0;

    Scope* outer = nullptr;
};

// -- the grace period of a stop

struct ColdState;

// StopGrace limits the waits of an actor that was told to stop. The actor finishes its current
// message, but a wait for other actors is cancelled after `max_wait_for_others_ms`, because they
// could take arbitrarily long. A sleep may use the whole grace period. A caller that stops many
// actors in sequence first announces the stop to all of them, so that their waits time out
// concurrently. Call these functions in the cell's own turn unless they say otherwise.
struct StopGrace : Pooled {
    static constexpr std::int64_t max_wait_for_others_ms = 500;
    static constexpr std::int64_t none = -1;

    std::int64_t limit = none; // the time in milliseconds at which the actor is killed
    std::int64_t time = none;  // the length of the grace period in milliseconds
    std::int64_t since = none; // when the current wait began, or when the stop was announced
    Timer timer;
};

// Tells the actor and its tasks that they will be killed at `limit`. With `StopGrace::none`, it
// only announces that a stop will come.
void begin_stop_grace(Cell& cell, std::int64_t limit);
// Makes another actor call `begin_stop_grace`. Any thread may call it.
void post_stop_notice(Address to, std::int64_t limit);
// Announces that the actor will be stopped after others have ended. Idle actors are skipped.
void announce_stop(Address to);
// Returns whether the actor was told to stop. The cell may be null.
bool has_stop_deadline(Cell const* cell) noexcept;
// Returns true if the cell's current wait must be cancelled, and otherwise may arm a timer for the
// next check. The cell must be waiting and have a StopGrace.
bool poll_stop_grace(Cell& cell, ColdState& cold_state) noexcept;
// Returns whether `failure` comes from a wait that the stop has cancelled, which is not a crash.
bool was_cancelled_by_stop(Cell const& cell, std::exception_ptr const& failure) noexcept;

} // namespace janus::detail
