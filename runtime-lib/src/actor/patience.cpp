#include "actor/patience.hpp"

#include <algorithm>
#include <memory>

#include <janus/error.hpp>
#include <janus/values/ask_error.hpp>

#include "actor/extras.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// An actor that has slept since it was told is ended by its limit, and not just before.
constexpr std::int64_t shortest_gain = 10; // milliseconds

std::int64_t allowance(Patience const& patience, WaitsFor what, bool is_stopping) noexcept
{
    if (what == WaitsFor::time) {
        return patience.time;
    }
    // Two grains that ask each other from on_deactivate would wait until they are ended. A fifth
    // of the time is kept back for the rest of the hook and for the last commit.
    return is_stopping ? patience.time - patience.time / 5
                       : std::min(Patience::with_others, patience.time / 2);
}

} // namespace

void lose_patience(Cell& cell, std::int64_t limit)
{
    Extras& extras = extras_of(cell);
    if (extras.patience == nullptr) {
        extras.patience = std::make_unique<Patience>();
    }
    if (limit != Patience::none) {
        extras.patience->limit = limit;
        extras.patience->time = limit - now_milliseconds(cell);
    }
    for (Scope* scope = extras.scopes; scope != nullptr; scope = scope->outer) {
        scope->hurry(limit);
    }
    if (extras.loose_tasks != nullptr) {
        extras.loose_tasks->hurry(limit);
    }
}

void post_hurry(Address to, std::int64_t limit)
{
    auto signal = std::make_unique<Signal>(Signal::Kind::hurry);
    signal->due = limit;
    post_signal(to, std::move(signal));
}

void announce_stop(Address to)
{
    if (to.cell == nullptr) {
        return;
    }
    bool const is_idle = (to.cell->inbox.load(std::memory_order_relaxed) & receiving) != 0;
    Phase const phase = to.cell->phase.load(std::memory_order_relaxed);
    if (!is_idle && phase != Phase::down && phase != Phase::dead) {
        post_hurry(to, Patience::none);
    }
}

bool has_lost_patience(Cell const* cell) noexcept
{
    return cell != nullptr && cell->extras != nullptr && cell->extras->patience != nullptr &&
           cell->extras->patience->limit != Patience::none;
}

bool gives_up_waiting(Cell& cell, Extras& extras) noexcept
{
    Patience& patience = *extras.patience;
    Waiter const& waiter = *cell.waiter;
    bool const is_stopping = cell.phase.load(std::memory_order_relaxed) == Phase::stopping;
    bool const cleans_up = extras.shields > 0 || (is_stopping && extras.grain == nullptr);
    if (waiter.waits_for == WaitsFor::work || cleans_up || waiter.ready(waiter)) {
        patience.since = Patience::none;
        return false;
    }
    std::int64_t const now = now_milliseconds(cell);
    if (patience.since == Patience::none) {
        patience.since = now;
    }
    if (!has_lost_patience(&cell)) {
        return false;
    }
    std::int64_t const rest =
        allowance(patience, waiter.waits_for, is_stopping) - (now - patience.since);
    if (rest <= 0) {
        patience.since = Patience::none;
        return true;
    }
    if (rest < patience.limit - now - shortest_gain) {
        disarm(patience.timer);
        arm(patience.timer, cell, now + rest);
    }
    return false;
}

bool has_given_up(Cell const& cell, std::exception_ptr const& failure) noexcept
{
    if (!has_lost_patience(&cell)) {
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
