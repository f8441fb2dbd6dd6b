#include "message/turn_isolation.hpp"

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// A handler that sleeps again and again may be polling for something that an older task does.
constexpr Duration max_older_task_pause = seconds(1);

} // namespace

bool TurnIsolation::admit_older_task(bool can_pause)
{
    if (writer_ != Writer::turn) {
        return true;
    }
    if (!has_changes_()) {
        writer_ = Writer::older_tasks;
    } else if (can_pause && may_hold_older_tasks()) {
        return false;
    } else {
        writer_ = Writer::both;
    }
    return true;
}

// A sleep or a blocking call ends without the help of a task.
bool TurnIsolation::may_hold_older_tasks()
{
    Waiter const* const waiter = grain_.waiter;
    std::int64_t const now = grain_.runtime->elapsed_milliseconds();
    first_pause_ = first_pause_.value_or(now);
    return waiter != nullptr && !waiter->joins && waiter->waits_for != WaitsFor::others &&
           now - *first_pause_ < max_older_task_pause.millis();
}

bool TurnIsolation::admit_turn(bool can_pause)
{
    if (writer_ != Writer::older_tasks) {
        return true;
    }
    if (!has_changes_()) {
        writer_ = Writer::turn;
    } else if (can_pause) {
        wake(grain_);
        return false;
    } else {
        writer_ = Writer::both;
    }
    return true;
}

bool TurnIsolation::take_older_changes()
{
    if (writer_ != Writer::older_tasks) {
        return false;
    }
    writer_ = Writer::turn;
    return has_changes_();
}

} // namespace janus::detail
