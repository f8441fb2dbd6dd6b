#include "node/startup.hpp"

#include <atomic>
#include <cstdint>
#include <limits>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// The default timeout of an `ask`, which fails if `main` itself waits for the work that is held.
constexpr Duration min_logged_hold = seconds(5);
// The compiler cannot always tell that a statement of `main` never ends.
constexpr Duration max_hold = minutes(1);
constexpr std::int64_t main_is_not_running = std::numeric_limits<std::int64_t>::max();

std::atomic<bool> is_recovery_held{false};
std::atomic<bool> is_hold_logged{false};
std::atomic<std::int64_t> main_started_at{main_is_not_running}; // in elapsed milliseconds

} // namespace

MainTimeLimit::MainTimeLimit(Runtime& runtime)
{
    main_started_at = runtime.elapsed_milliseconds();
}

MainTimeLimit::~MainTimeLimit()
{
    main_started_at = main_is_not_running;
}

bool poll_wait_for_main(Runtime& runtime)
{
    if (!is_recovery_held.load(std::memory_order_acquire)) {
        return false;
    }
    std::int64_t const held_ms = runtime.elapsed_milliseconds() - main_started_at;
    if (runtime.has_end_waiter()) {
        release_recovered_work();
    } else if (held_ms >= max_hold.millis() && is_recovery_held.exchange(false)) {
        runtime.log().write(
            LogLevel::error,
            "`main` has not finished setting module-level variables after one minute, so stored "
            "work continues with their present values. Set them in a statement that ends sooner");
    } else if (held_ms >= min_logged_hold.millis() && !is_hold_logged.exchange(true)) {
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

void janus::release_recovered_work() noexcept
{
    detail::is_recovery_held = false;
}
