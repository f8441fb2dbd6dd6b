#pragma once
// Patience: what an actor that is told to stop still waits for. It finishes the message it is
// handling, but others may take as long as they please to answer: a wait for them is cancelled once
// it has lasted for `StopGrace::max_wait_for_others_ms`. A sleep may take all the time the actor
// has. Whoever stops many actors one after the other announces that to all, and how long they wait
// counts from then on: they lose their patience together. Only on the cell's own turn, unless said
// otherwise.

#include <cstdint>
#include <exception>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/timer.hpp>

namespace janus::detail {

struct ColdState;

struct StopGrace : Pooled {
    static constexpr std::int64_t max_wait_for_others_ms = 500; // milliseconds
    static constexpr std::int64_t none = -1;

    std::int64_t limit = none; // the instant when the actor, told to stop, is ended anyhow
    std::int64_t time = none;  // from being told until then
    std::int64_t since = none; // when the present wait began, or the stop was announced
    Timer timer;
};

// The actor and its tasks are told to stop, and ended at `limit`. `StopGrace::none`: that is
// announced to them.
void begin_stop_grace(Cell& cell, std::int64_t limit);
// The same for any actor, on any thread.
void post_stop_notice(Address to, std::int64_t limit);
// A stop will come, once others have ended. An actor that waits for a message need not know.
void announce_stop(Address to);
// Told to stop. Null is allowed.
bool has_stop_deadline(Cell const* cell) noexcept;
// The cell waits, and has a Patience; true if the wait is to be cancelled.
bool poll_stop_grace(Cell& cell, ColdState& cold_state) noexcept;
// A message ended with this because what it waited for was cancelled so: that is no crash.
bool was_cancelled_by_stop(Cell const& cell, std::exception_ptr const& failure) noexcept;

} // namespace janus::detail
