// FrameCalls uses one timer for all open calls, which never fires later than the earliest deadline.

#include "peer/frame_dispatch.hpp"

#include "message/runtime.hpp"

namespace janus::detail {

void FrameCalls::insert(std::uint64_t number, FrameKind reply_kind, Duration timeout,
                        std::function<void(Ending)> done)
{
    JANUS_ASSERT(!open_.contains(number));
    Duration const deadline = now() + timeout;
    open_.emplace(number, OpenCall{reply_kind, deadline, std::move(done)});
    deadlines_.emplace(deadline, number);
    if (deadlines_.begin()->second == number) {
        set_timer();
    }
}

void FrameCalls::end(std::uint64_t number, Ending ending)
{
    auto const call = open_.extract(number);
    deadlines_.erase({call.mapped().deadline, number});
    if (open_.empty()) {
        next_expiry_.reset();
    }
    call.mapped().done(std::move(ending));
}

void FrameCalls::fail_all()
{
    deadlines_.clear();
    next_expiry_.reset();
    for (auto const& [number, call] : std::exchange(open_, {})) {
        call.done(AskError{AskError::NodeLost{}});
    }
}

void FrameCalls::expire()
{
    if (!has_work()) {
        return;
    }
    Duration const time = now();
    while (!deadlines_.empty() && deadlines_.begin()->first <= time) {
        end(deadlines_.begin()->second, AskError{AskError::Timeout{}});
    }
    if (!deadlines_.empty()) {
        set_timer();
    }
}

Duration FrameCalls::now() const
{
    return nanoseconds(cell_.runtime->elapsed_nanoseconds());
}

} // namespace janus::detail
