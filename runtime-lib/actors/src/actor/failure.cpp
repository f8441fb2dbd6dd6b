// Translates the exception of a crash into an exit reason, and writes the reports of crashes,
// poison messages and failed hooks.

#include "actor/failure.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <new>
#include <string_view>

#include <fmt/format.h>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/values/panic.hpp>

#include "actor/activation.hpp"
#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
#include "actor/pledge.hpp"
#include "actor/turn_sampler.hpp"
#include "message/dead_letter.hpp"
#include "message/node_directory.hpp"
#include "message/observation/log.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"
#include "observe/recent_events.hpp"
#include "scheduler/this_thread.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

namespace {

std::string place_in_program(std::source_location where)
{
    return is_in_program(where) ? place_text(where) : "";
}

FailureText describe_panic(Panic const& panic)
{
    std::string const& code = panic.code();
    return {.reason = ExitReason{ExitReason::panic{String(code.empty() ? panic.text() : code)}},
            .error = Error(String("panic"), String(panic.text())),
            .text = fmt::format("panic{}{}: {}{}", code.empty() ? "" : " ", code, panic.text(),
                                at_place(panic.where())),
            .addresses =
                std::vector<void*>(panic.addresses(), panic.addresses() + panic.address_count()),
            .place = place_in_program(panic.where())};
}

std::string refusal_text(Error const& refusal)
{
    auto const* const error = refusal.as<AskError>();
    auto const* const elsewhere =
        error == nullptr ? nullptr : get_if<AskError::ActiveElsewhere>(&error->value);
    if (elsewhere != nullptr) {
        return fmt::format("it is active in process {}", elsewhere->process);
    }
    return error_with_details(refusal);
}

std::string_view error_name_of(ExitReason const& reason)
{
    auto const* const error = get_if<ExitReason::error>(&reason.value);
    return error != nullptr ? error->item0.view() : std::string_view();
}

} // namespace

bool is_uncounted_exit(ExitReason const& reason)
{
    return reason == node_lost() || reason == message_lost() ||
           error_name_of(reason) == repeated_turn_failed;
}

bool is_unavailability(ExitReason const& reason)
{
    return error_name_of(reason) == "NoCapableNode" || error_name_of(reason) == "ActiveElsewhere";
}

ExitReason as_own_failure(ExitReason const& reason)
{
    if (!is_uncounted_exit(reason) && !is_unavailability(reason)) {
        return reason;
    }
    return ExitReason{ExitReason::error{String(fmt::format("uncaught {}", error_name_of(reason)))}};
}

FailureText describe_failure(std::exception_ptr const& failure)
{
    try {
        std::rethrow_exception(failure);
    } catch (PropagatedExit const& alike) {
        FailureText described{alike.reason, Error(alike.reason.to_text()), {}};
        described.reported = true;
        return described;
    } catch (PledgeBroken const& broken) {
        FailureText described = describe_panic(broken);
        described.reason = ExitReason{ExitReason::pledge{}};
        described.error = Error(String("pledge"), String(broken.text()));
        described.text = "pledge broken: " + broken.text();
        return described;
    } catch (Panic const& panic) {
        return describe_panic(panic);
    } catch (ActivationRefused const& refused) {
        String const& name = refused.error().name();
        return FailureText{ExitReason{ExitReason::error{name}}, refused.error(),
                           refusal_text(refused.error()), /*refused=*/true};
    } catch (ReportedError const& error) {
        String const& name = error.error().name();
        FailureText described{ExitReason{ExitReason::error{name}}, error.error(),
                              "error " + name.to_std()};
        described.level = LogLevel::debug;
        return described;
    } catch (EscapedError const& escaped) {
        String const& name = escaped.error().name();
        std::string const text = "error " + error_with_details(escaped.error());
        FailureText described{ExitReason{ExitReason::error{name}}, escaped.error(),
                              text + at_place(escaped.where())};
        described.place = place_in_program(escaped.where());
        return described;
    } catch (std::bad_alloc const&) {
        return FailureText{ExitReason{ExitReason::panic{String("P006")}},
                           Error(String("panic"), String("out of memory")),
                           "panic P006: out of memory"};
    } catch (...) {
        std::string const text = text_of_foreign_exception();
        return FailureText{ExitReason{ExitReason::error{String("cpp_exception")}},
                           Error(String("cpp_exception"), String(text)), "C++ exception " + text};
    }
}

// -- reports in the log

namespace {

constexpr std::size_t poison_threshold = 3; // crashes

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

std::string handled_message(Cell const& cell)
{
    ActorKind const& kind = cell.actor_kind();
    std::uint8_t const number = message_number(cell);
    return kind.message_name == nullptr ? std::string() : kind.message_name(number);
}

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
    bool const is_in_hook = cell.current_phase() == Phase::stopping;
    cell.runtime->warn(
        fmt::format("{}: {} has not finished within --shutdown ({} ms), and was ended",
                    is_in_hook ? name_of_stop_hook(cell) : "stop", own_name_for_log(cell),
                    cell.runtime->shutdown_milliseconds()));
}

void report_crash(Cell& cell, FailureText const& failure)
{
    if (!failure.refused) {
        cell.runtime->metrics.actor_crashes.increment(actor_type_label(cell.actor_kind()));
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
    // An executor allows no other threads, and its simulation must see every crash.
    bool const is_simulated = cell.runtime->executor() != nullptr;
    // Each message to a grain that cannot activate causes another crash.
    if (!is_simulated && cell.current_phase() == Phase::starting && address_of(cell).is_grain() &&
        !cell.runtime->failed_activations.try_admit(cell.runtime->elapsed_milliseconds() / 1'000)) {
        return trace_actor(cell, TraceEvent::Kind::crashed, nullptr, line);
    }
    bool const traced = !failure.addresses.empty() && log.shows_backtrace(line);
    log.write(failure.level,
              traced && is_simulated ? line + backtrace_text(failure.addresses) : line);
    if (traced && !is_simulated) {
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

// -- the turn on this thread, for a signal handler

std::size_t describe_actor(char* buffer, std::size_t size) noexcept
{
    char* at = buffer;
    char* const end = buffer + size;
    auto const append = [&](std::string_view text) {
        auto const fits = std::min(text.size(), static_cast<std::size_t>(end - at));
        at = std::copy_n(text.data(), fits, at);
    };
    Cell const* const cell = this_thread().cell;
    if (cell == nullptr) {
        append("no actor");
    } else {
        std::string_view const name = shown_name(cell->actor_kind().name);
        append(name.empty() ? "a task" : name);
        append(" <");
        at = std::to_chars(at, end, cell->number.load(std::memory_order_relaxed)).ptr;
        append(">");
    }
    return static_cast<std::size_t>(at - buffer);
}

std::size_t describe_message(char* buffer, std::size_t size) noexcept
{
    Cell const* const cell = this_thread().cell;
    ActorKind const* const kind =
        cell == nullptr ? nullptr : cell->kind.load(std::memory_order_relaxed);
    if (kind == nullptr || kind->message_name == nullptr) {
        return 0;
    }
    std::string const name = kind->message_name(message_number(*cell));
    return name.empty() ? 0 : (" handling " + name).copy(buffer, size);
}

} // namespace janus::detail
