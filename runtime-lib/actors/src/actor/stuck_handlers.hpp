#pragma once
// Logs the handlers that keep running, with their actor and source line. TurnWatch finds a handler
// that never yields, and a sample of its stack gives the line. A handler whose loops yield has only
// short turns, so its age is passed on from each yield to the next. A handler whose loop waits is
// timed from the turns that TurnSampler sees, and is made to yield when its line is needed.

#include "actor/lifecycle.hpp"
#include "actor/turn.hpp"
#include "scheduler/turn_watch.hpp"

namespace janus::detail {

/// Logs the turn soon, from the thread that writes backtraces. Any thread may call it.
void report_stuck_turn(StuckTurn const& turn);
/// Times the cell's handler if that has been waiting. Returns true if the handler must yield in
/// this turn. Call it only inside the cell's strand, where no spawner can destroy its frames.
bool watch_waiting_handler(Cell& cell);
/// Reports the handlers that have waited for a minute while their mailbox is full or growing. Such
/// an actor takes no turns, so call this every `HandlerAges::scan_interval`, on any thread.
void scan_for_blocked_handlers(Runtime& runtime);
/// Crashes a grain that has yielded with an overfull EffectBuffer. Call it in the cell's turn.
Turn crash_for_held_messages(Cell& cell);
/// Resumes a handler that has yielded or paused at a `send`, until it next suspends. Call it in the
/// cell's turn.
Turn resume_after_yield(Cell& cell);

} // namespace janus::detail
