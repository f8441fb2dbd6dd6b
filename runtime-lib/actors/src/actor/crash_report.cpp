#include "actor/crash_report.hpp"

#include <memory>
#include <string>

#include <fmt/format.h>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/actor_traits.hpp>

#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
#include "actor/lazy_backtraces.hpp"
#include "actor/turn_timer.hpp"
#include "message/observation/log.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"
#include "observe/recent_events.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t poison_threshold = 3; // crashes

std::string handled_message(Cell const& cell)
{
    ActorKind const& kind = *cell.kind.load(std::memory_order_relaxed);
    std::uint8_t const number = message_number(cell);
    return kind.message_name == nullptr ? std::string() : kind.message_name(number);
}

// Records this crash, and returns how often the current message has crashed the actor within the
// window. An actor that is not restarted can crash only once.
std::size_t count_crash(Cell& cell)
{
    if (!comes_back(cell)) {
        return 1;
    }
    ColdState* const cold_state = cell.cold_state;
    if (cold_state->crashes == nullptr) {
        cold_state->crashes = std::make_unique<CrashRecord>();
    }
    auto& times = cold_state->crashes->times[message_number(cell)];
    std::int64_t const now = cell.runtime->elapsed_milliseconds();
    std::erase_if(times, [&](std::int64_t time) { return time < now - cold_state->crash_window; });
    times.push_back(now);
    return times.size();
}

void remember_crash(Cell const& cell, FailureText const& failure, std::string const& message)
{
    constexpr std::size_t max_text_bytes = 500;
    if (RecentEvents* const events = cell.runtime->recent_events.load(std::memory_order_acquire)) {
        Address const actor = address_of(cell);
        events->crashes.add({std::string(cell.body != nullptr ? shown_name(cell.body->name()) : ""),
                             actor.is_grain() ? actor.generation : 0, message, failure.place,
                             failure.text.substr(0, max_text_bytes)});
    }
}

} // namespace

std::string own_name_for_log(Cell const& cell)
{
    if (cell.cold_state != nullptr && cell.cold_state->acts_for.cell != nullptr) {
        return task_name_for_log(cell.cold_state->acts_for);
    }
    return cell.body != nullptr ? name_for_log(address_of(cell), cell.body->name())
                                : name_for_log(address_of(cell));
}

void report_failed_hook(Cell& cell, std::string_view hook, std::exception_ptr const& failure)
{
    cell.runtime->log().write(
        LogLevel::error,
        fmt::format("{}: {}: {}", hook, own_name_for_log(cell), describe_failure(failure).text));
}

std::string_view name_of_stop_hook(Cell const& cell)
{
    bool const is_grain = cell.cold_state != nullptr && cell.cold_state->grain != nullptr;
    return is_grain ? "on_deactivate" : "on_stop";
}

void report_unfinished_stop(Cell& cell)
{
    bool const is_in_hook = cell.phase.load(std::memory_order_relaxed) == Phase::stopping;
    cell.runtime->warn(
        fmt::format("{}: {} has not finished within --shutdown ({} ms), and was ended",
                    is_in_hook ? name_of_stop_hook(cell) : "stop", own_name_for_log(cell),
                    cell.runtime->shutdown_milliseconds()));
}

void report_crash(Cell& cell, FailureText const& failure)
{
    if (!failure.refused) {
        cell.runtime->metrics.actor_crashes.increment(
            actor_type_label(*cell.kind.load(std::memory_order_relaxed)));
    }
    if (failure.reported) {
        return;
    }
    Log& log = cell.runtime->log();
    std::string const name = own_name_for_log(cell);
    if (failure.refused) {
        std::string const refusal = fmt::format("not activated: {}: {}", name, failure.text);
        log.write(LogLevel::info, refusal);
        trace_actor(cell, TraceEvent::Kind::crashed, nullptr, refusal);
        return;
    }
    std::string const message = handled_message(cell);
    remember_crash(cell, failure, message);
    std::string line = fmt::format("crash: {}: {}", name, failure.text);
    if (!message.empty()) {
        line += ", handling " + message;
    }
    bool const traced = !failure.addresses.empty() && log.shows_backtrace(line);
    bool const at_once = cell.runtime->executor() != nullptr; // an executor allows no other threads
    log.write(failure.level, traced && at_once ? line + backtrace_text(failure.addresses) : line);
    if (traced && !at_once) {
        write_backtrace_soon(log, "backtrace: " + name, failure.addresses);
    }
    trace_actor(cell, TraceEvent::Kind::crashed, nullptr, line);
    std::size_t const crashes = message.empty() ? 1 : count_crash(cell);
    if (crashes >= poison_threshold) {
        log.write(failure.level,
                  fmt::format("poison: {} has crashed {} {} times within {} ms", message, name,
                              crashes, cell.cold_state->crash_window));
    }
}

} // namespace janus::detail
