#include "node/startup.hpp"

#include <atomic>
#include <cstdint>
#include <limits>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// The default timeout of an `ask`, which fails if `main` itself waits for the work that is held.
constexpr Duration min_logged_hold = seconds(5);
constexpr Duration hold_log_interval = minutes(1);
// A `main` that has set its variables may go on changing them for as long as it runs.
constexpr Duration max_hold_for_changes = minutes(1);
constexpr std::int64_t not_yet = std::numeric_limits<std::int64_t>::max();

std::atomic<bool> is_recovery_held{false};
std::atomic<bool> are_variables_set{false};
// These are in elapsed milliseconds.
std::atomic<std::int64_t> next_hold_log_at{not_yet};
std::atomic<std::int64_t> hold_ends_at{not_yet};
std::atomic<bool> is_main_running{false};

} // namespace

RunningMain::RunningMain(Runtime& runtime)
{
    next_hold_log_at = runtime.elapsed_milliseconds() + min_logged_hold.millis();
    is_main_running = true;
}

RunningMain::~RunningMain()
{
    is_main_running = false;
}

bool poll_wait_for_main(Runtime& runtime)
{
    if (!is_recovery_held.load(std::memory_order_acquire)) {
        return false;
    }
    if (!is_main_running) {
        return true;
    }
    std::int64_t const now = runtime.elapsed_milliseconds();
    if (are_variables_set && hold_ends_at == not_yet) {
        hold_ends_at = now + max_hold_for_changes.millis();
    }
    if (runtime.has_end_waiter() || now >= hold_ends_at) {
        release_recovered_work();
    } else if (std::int64_t due = next_hold_log_at;
               now >= due &&
               next_hold_log_at.compare_exchange_strong(due, now + hold_log_interval.millis())) {
        runtime.log().write(
            LogLevel::warning,
            "stored workflows, reminders and posts are waiting, because `main` has yet to set "
            "module-level variables that actors use. Set them at the beginning of `main`");
    }
    return is_recovery_held;
}

} // namespace janus::detail

void janus::hold_recovered_work() noexcept
{
    detail::is_recovery_held = true;
}

void janus::limit_hold_of_recovered_work() noexcept
{
    detail::are_variables_set = true;
}

void janus::release_recovered_work() noexcept
{
    detail::is_recovery_held = false;
}
