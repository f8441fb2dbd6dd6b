#pragma once
// Logs a crash as one line with the actor, the error, its location and the message being handled. A
// second line reports a poison message, which is a message that has crashed its actor three times
// within the supervisor's window. Call it in the turn of the crashed actor.

#include <cstdint>
#include <map>
#include <vector>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/cell.hpp>

#include "actor/failure.hpp"

namespace janus::detail {

// The times of recent crashes in milliseconds, keyed by message number.
struct CrashRecord : Pooled {
    std::map<std::uint8_t, std::vector<std::int64_t>> times;
};

void report_crash(Cell& cell, FailureText const& failure);
/// Logs the failure of a hook or a `defer` that runs while its actor or task is already ending.
void report_failed_hook(Cell& cell, std::string_view hook, std::exception_ptr const& failure);
/// Returns `on_stop`, or for a grain `on_deactivate`, which stands for all its last hooks.
std::string_view name_of_stop_hook(Cell const& cell);
/// Logs that the time for stopping has ended a handler or a hook.
void report_unfinished_stop(Cell& cell);
/// Returns the name of the running actor, grain or task; see `name_for_log`.
std::string own_name_for_log(Cell const& cell);

} // namespace janus::detail
