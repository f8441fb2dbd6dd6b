// Decides whether a wait ends early, because its task or nursery was cancelled, or because its
// actor was told to stop and has used up its grace period.

#include "actor/cancellation.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/error.hpp>
#include <janus/values/errors/ask_error.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus {

Cancelled::Cancelled(std::source_location where)
    : EscapedError(Error(AskError{AskError::Cancelled{}}), where)
{}

Shield::Shield() : cell_(&detail::current_cell())
{
    ++detail::cold_state_of(*cell_).shields;
}

Shield::~Shield()
{
    if (cell_->cold_state != nullptr) {
        --cell_->cold_state->shields;
    }
}

} // namespace janus

namespace janus::detail {

bool looks_cancelled(Cell const& cell) noexcept
{
    ColdState const& cold_state = *cell.cold_state;
    if (cold_state.shields > 0) {
        return false;
    }
    if ((cold_state.task != nullptr && cold_state.task->is_cancelled()) ||
        (cold_state.ends_with_program && cell.runtime->must_cancel_main())) {
        return true;
    }
    for (Scope const* scope = cold_state.scopes; scope != nullptr; scope = scope->outer) {
        if (scope->is_cancelled()) {
            return true;
        }
    }
    return false;
}

// -- the grace period of a stop

namespace {

// A wait is not cancelled this close to the limit, because the limit is about to end the actor.
constexpr std::int64_t min_gain_ms = 10;

// Returns how many milliseconds one wait of this kind may last.
std::int64_t allowance(StopGrace const& stop_grace, WaitsFor what, bool is_stopping) noexcept
{
    if (what == WaitsFor::time) {
        return stop_grace.time;
    }
    // Two grains that ask each other from on_deactivate would wait until they are ended. A fifth
    // of the time is kept back for the rest of the hook and for the last commit.
    return is_stopping ? stop_grace.time - stop_grace.time / 5
                       : std::min(StopGrace::max_wait_for_others_ms, stop_grace.time / 2);
}

} // namespace

void begin_stop_grace(Cell& cell, std::int64_t limit)
{
    ColdState& cold_state = cold_state_of(cell);
    if (cold_state.stop_grace == nullptr) {
        cold_state.stop_grace = std::make_unique<StopGrace>();
    }
    if (limit != StopGrace::none) {
        cold_state.stop_grace->limit = limit;
        cold_state.stop_grace->time = limit - now_milliseconds(cell);
    }
    for (Scope* scope = cold_state.scopes; scope != nullptr; scope = scope->outer) {
        scope->notify_stop(limit);
    }
    if (cold_state.loose_tasks != nullptr) {
        cold_state.loose_tasks->notify_stop(limit);
    }
}

void post_stop_notice(Address to, std::int64_t limit)
{
    auto signal = std::make_unique<Signal>(Signal::Kind::notify_stop);
    signal->due = limit;
    post_signal(to, std::move(signal));
}

void announce_stop(Address to)
{
    if (to.cell == nullptr) {
        return;
    }
    bool const is_idle = (to.cell->inbox.load(std::memory_order_relaxed) & receiving) != 0;
    Phase const phase = to.cell->current_phase();
    if (!is_idle && phase != Phase::down && phase != Phase::dead) {
        post_stop_notice(to, StopGrace::none);
    }
}

bool has_stop_deadline(Cell const* cell) noexcept
{
    return cell != nullptr && cell->cold_state != nullptr &&
           cell->cold_state->stop_grace != nullptr &&
           cell->cold_state->stop_grace->limit != StopGrace::none;
}

bool poll_stop_grace(Cell& cell, ColdState& cold_state) noexcept
{
    StopGrace& stop_grace = *cold_state.stop_grace;
    Waiter const& waiter = *cell.waiter;
    bool const is_stopping = cell.current_phase() == Phase::stopping;
    bool const cleans_up = cold_state.shields > 0 || (is_stopping && cold_state.grain == nullptr);
    bool const is_working = waiter.waits_for == WaitsFor::work || waiter.waits_for == WaitsFor::io;
    if (is_working || cleans_up || waiter.ready(waiter)) {
        stop_grace.since = StopGrace::none;
        return false;
    }
    std::int64_t const now = now_milliseconds(cell);
    if (stop_grace.since == StopGrace::none) {
        stop_grace.since = now;
    }
    if (!has_stop_deadline(&cell)) {
        return false;
    }
    std::int64_t const rest =
        allowance(stop_grace, waiter.waits_for, is_stopping) - (now - stop_grace.since);
    if (rest <= 0) {
        stop_grace.since = StopGrace::none;
        return true;
    }
    // Check again when the allowance is used up, unless the limit ends the actor at about that
    // time.
    if (rest < stop_grace.limit - now - min_gain_ms) {
        disarm(stop_grace.timer);
        arm(stop_grace.timer, cell, now + rest);
    }
    return false;
}

bool was_cancelled_by_stop(Cell const& cell, std::exception_ptr const& failure) noexcept
{
    if (!has_stop_deadline(&cell)) {
        return false;
    }
    try {
        std::rethrow_exception(failure);
    } catch (EscapedError const& escaped) {
        auto const* const error = escaped.error().as<AskError>();
        return error != nullptr && which(*error) == AskError::Case::Cancelled;
    } catch (...) {
        return false;
    }
}

} // namespace janus::detail
