// Finds the source line of a handler that keeps running or stays blocked, and logs a warning. The
// header describes how such a handler is noticed.

#include "actor/stuck_handlers.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/fair_turn.hpp>
#include <janus/values/panic.hpp>

#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/log.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

namespace {

// Even on a busy machine, a thread that is not blocked gets the CPU within this time.
constexpr Duration stack_sample_timeout = milliseconds(250);
// Optimised code has instructions that belong to no line, so one sample may not be enough.
constexpr int max_stack_samples = 5;
// An overdue handler is asked this often to yield, which reveals its line. Several requests are
// needed because a loop may wait several times in one iteration. There is a limit because a loop in
// a free function never yields.

constexpr int max_yield_requests = 4;
// A handler that is younger than this may take the next message without suspending, although that
// message then inherits the handler's age.

constexpr Duration max_inherited_age = milliseconds(10);
// A handler that has waited this long, while messages pile up, is reported as blocked.
constexpr Duration min_blocked_time = minutes(1);

// Sampling the stacks of very many stuck turns would delay their reports and the program's end.
constexpr int max_reports_with_samples = 8;
constinit std::atomic<int> pending_stuck_reports{0};

std::string activity_text(Cell const& cell, Duration age)
{
    std::string const message = handled_message(cell);
    return fmt::format("has been {} for {} ms", message.empty() ? "running" : "handling " + message,
                       age.millis());
}

struct StuckPosition {
    std::string places; // such as ` at shop.jan:12`, or empty
    Address task_owner;
};

// This runs in a signal handler, because only the cell's own thread may read its cold state.
void read_task_owner(void* owner)
{
    Cell const* const cell = this_thread().cell;
    if (cell != nullptr && cell->actor_kind().name.empty()) {
        if (ColdState const* const cold_state = cell->cold_state) {
            *static_cast<Address*>(owner) = cold_state->acts_for;
        }
    }
}

StuckPosition find_stuck_position(StuckTurn const& turn)
{
    auto const is_still_running = [&] { return turn.worker.picks.load() == turn.pick; };
    for (int i = 0; i < max_stack_samples && is_still_running(); ++i) {
        Address owner;
        std::vector<void*> const stack =
            platform::sample_stack(turn.thread, stack_sample_timeout, &read_task_owner, &owner);
        if (stack.empty() || !is_still_running()) {
            break;
        }
        // The owner is reliable only if the signal has interrupted the program's own code.
        if (std::string places = janus_places_text(stack); !places.empty()) {
            return {std::move(places), owner};
        }
    }
    return {};
}

void report_loop(Cell& cell, Duration age, std::source_location where)
{
    cell.runtime->warn(fmt::format("stuck: {} {} in a loop{}", own_name_for_log(cell),
                                   activity_text(cell, age), at_place(where)));
}

// Stays silent for an actor that waits in C++, because the runtime's own actors wait indefinitely.
void report_waiting_function(Cell& cell, Duration age)
{
    // In g++ and clang, a coroutine's frame begins with the address of its code. A backtrace holds
    // addresses that point past the start of their instruction.
    void* const code = *static_cast<char**>(cell.next.address()) + 1;
    bool const is_grain_handler = address_of(cell).is_grain() && message_number(cell) != 0;
    std::string const name = name_for_log(address_of(cell));
    run_on_backtrace_thread([=, &runtime = *cell.runtime, activity = activity_text(cell, age)] {
        std::string const place = janus_places_text(std::vector{code});
        if (!place.empty() || is_grain_handler) {
            runtime.warn(fmt::format("stuck: {} {}{}{}", name, activity,
                                     place.empty() ? "" : " in the function", place));
        }
    });
}

// An actor that gets no messages may well do all its work in one loop, and so may a task. A grain
// could then neither migrate nor deactivate.
bool handler_holds_up_others(Cell const& cell)
{
    Owner const owner = cell.current_owner();
    bool const has_mail =
        cell.queue != nullptr || cell.inbox.load(std::memory_order_relaxed) > inbox_tags;
    return owner == Owner::grain ||
           (has_mail && (owner == Owner::none || owner == Owner::supervisor));
}

void check_age_at_yield(Cell& cell, Yield& yield)
{
    std::int64_t const now = cell.runtime->coarse_milliseconds();
    if (auto const age = cell.runtime->handler_ages.take_overdue(cell, milliseconds(now))) {
        report_loop(cell, *age, yield.where);
    }
    if (yield.first_yield_ms < 0) {
        yield.first_yield_ms = now;
    }
    std::int64_t const age_ms = now - yield.first_yield_ms;
    if (age_ms < max_inherited_age.millis() || cell.runtime->is_main(cell)) {
        return;
    }
    // The actor now suspends before it takes another message, which ends the count.
    if (std::uint8_t const left = cell.messages_left.load(std::memory_order_relaxed); left > 1) {
        this_thread().sends_left = left;
        cell.messages_left.store(1, std::memory_order_relaxed);
    }
    if (age_ms >=
        std::max(stuck_report_delay.millis(), yield.reported_age_ms * stuck_report_backoff)) {
        yield.reported_age_ms = age_ms;
        report_loop(cell, milliseconds(age_ms), yield.where);
    }
}

// Runs in the cell's turn. An actor that waits between two messages has no handler to blame.
void report_if_blocked(Cell& cell)
{
    if (cell.waiter == nullptr || cell.waiter->receives) {
        return;
    }
    HandlerAges& ages = cell.runtime->handler_ages;
    Duration const now = milliseconds(cell.runtime->elapsed_milliseconds());
    std::uint64_t const messages = messages_of(level_seen_from_outside(cell));
    HandlerAges::Backlog const first = ages.first_backlog(cell, {now, messages});
    // Paused senders do not refill the mailbox until it is half empty.
    bool const is_full = cell.backpressure.load() || !has_capacity(address_of(cell));
    if (now - first.seen_at < min_blocked_time || (messages <= first.messages && !is_full)) {
        return;
    }
    std::string const warning =
        fmt::format("blocked: {} {}, and {} messages wait for it. Give its wait a timeout, or move "
                    "that to a task",
                    own_name_for_log(cell), activity_text(cell, now - first.seen_at), messages);
    if (ages.record_blocked(cell, warning, now)) {
        cell.runtime->warn(warning);
    }
}

} // namespace

void scan_for_blocked_handlers(Runtime& runtime)
{
    auto const check = make_call(&report_if_blocked);
    runtime.for_each_cell([&](Cell& cell) {
        if ((cell.inbox.load(std::memory_order_relaxed) & waiting) != 0 &&
            cell.current_owner() != Owner::peer &&
            messages_of(level_seen_from_outside(cell)) != 0) {
            post_call(address_of(cell), check);
        }
    });
}

void report_stuck_turn(StuckTurn const& turn)
{
    auto const& cell = static_cast<Cell const&>(turn.runnable);
    Address const actor = address_of(cell);
    std::string_view const type = cell.actor_kind().name;
    bool const wants_position = ++pending_stuck_reports <= max_reports_with_samples &&
                                (turn.is_repeated || !turn.worker.scheduler->is_main(cell));
    run_on_backtrace_thread([=, activity = activity_text(cell, turn.age)] {
        StuckPosition const position = wants_position ? find_stuck_position(turn) : StuckPosition{};
        std::string const name = position.task_owner.cell != nullptr
                                     ? task_name_for_log(position.task_owner)
                                     : name_for_log(actor, type.empty() ? "a task" : type);
        turn.worker.scheduler->log().write(LogLevel::warning,
                                           fmt::format("stuck: {} {} on worker {}{}", name,
                                                       activity, turn.worker.id, position.places));
        --pending_stuck_reports;
    });
}

bool watch_waiting_handler(Cell& cell)
{
    Waiter const* const waiter = cell.waiter;
    // A turn that a signal has caused is no sign of a loop.
    if (waiter == nullptr || waiter->receives || waiter->yields || waiter->is_at_send ||
        cell.signal_list.load(std::memory_order_relaxed) != nullptr ||
        !handler_holds_up_others(cell)) {
        return false;
    }
    Duration const now = milliseconds(cell.runtime->coarse_milliseconds());
    HandlerAges& ages = cell.runtime->handler_ages;
    int const times_overdue = ages.watch(cell, now);
    if (times_overdue > max_yield_requests) {
        report_waiting_function(cell, *ages.take_overdue(cell, now));
    }
    return times_overdue > 0;
}

Turn crash_for_held_messages(Cell& cell)
{
    Panic failure("P006",
                  "a grain holds its messages back until it commits, and this turn has "
                  "sent more than 2,000,000 messages or 1 GiB; send them over several turns",
                  static_cast<YieldWaiter*>(cell.waiter)->last_yield.where);
    return crash(cell, std::make_exception_ptr(std::move(failure)));
}

Turn resume_after_yield(Cell& cell)
{
    Yield yield = static_cast<YieldWaiter*>(std::exchange(cell.waiter, nullptr))->last_yield;
    check_age_at_yield(cell, yield);
    // Calls and returns between coroutines also suspend, but without a waiter.
    while (cell.waiter == nullptr && cell.next &&
           cell.signal_list.load(std::memory_order_relaxed) == nullptr) {
        std::exchange(cell.next, {}).resume();
        if (!cell.next && cell.root.done()) {
            this_thread().sends_left = 0;
            return root_ended(cell);
        }
    }
    this_thread().sends_left = 0;
    if (cell.waiter != nullptr && (cell.waiter->yields || cell.waiter->is_at_send)) {
        Yield& next = static_cast<YieldWaiter*>(cell.waiter)->last_yield;
        next = {next.where, yield.first_yield_ms, yield.reported_age_ms};
    }
    return Turn::continues;
}

} // namespace janus::detail
