#pragma once
// OwnTimers tracks the delayed messages that an actor sends to itself. They belong to the sending
// incarnation, so after a crash, restart or deactivation they are cancelled, even if they are
// already in the mailbox. They migrate with a grain. Use them only in the actor's own turn.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "message/owned_envelope.hpp"

namespace janus::detail {

// A delayed message that was removed from its timer wheel. `due` is in milliseconds.
struct SuspendedTimer {
    OwnedEnvelope envelope;
    std::int64_t due = 0;
};

// Schedules the message again as one of the actor's own timers. Any thread may call it.
void resume_timer(Address actor, SuspendedTimer timer);

// The sender's handle to a delayed message.
class OwnTimer {
public:
    OwnTimer() = default;
    OwnTimer(OwnTimer const&) = delete;
    OwnTimer& operator=(OwnTimer const&) = delete;
    virtual ~OwnTimer() = default;

    // Withdraws the message, unless its handler has already started.
    virtual void cancel() noexcept = 0;
    virtual bool is_over() const noexcept = 0;
    // Removes the timer from its wheel. The result has no envelope if it has fired or was
    // cancelled.
    virtual SuspendedTimer suspend() noexcept = 0;
    // The name of the message's case.
    std::string_view message;
    bool was_resumed = false;
};

class OwnTimers {
public:
    void add(std::unique_ptr<OwnTimer> timer)
    {
        if (timers_.size() >= next_sweep_) {
            std::erase_if(timers_, [](auto const& known) { return known->is_over(); });
            next_sweep_ = timers_.size() * 2 < 8 ? 8 : timers_.size() * 2;
        }
        timers_.push_back(std::move(timer));
    }
    bool are_over() const noexcept
    {
        return std::ranges::all_of(timers_, [](auto const& timer) { return timer->is_over(); });
    }
    // Returns the message names of the timers that were set on this node.
    std::vector<std::string_view> messages() const
    {
        std::vector<std::string_view> names;
        for (auto const& timer : timers_) {
            if (!timer->was_resumed) {
                names.push_back(timer->message);
            }
        }
        return names;
    }
    // Suspends and returns all timers, but cancels instead those whose message is in `names`.
    std::vector<SuspendedTimer> suspend_all_but(std::vector<std::string_view> const& names)
    {
        std::vector<SuspendedTimer> suspended;
        for (auto const& timer : std::exchange(timers_, {})) {
            if (std::ranges::count(names, timer->message) != 0) {
                timer->cancel();
            } else if (SuspendedTimer one = timer->suspend(); one.envelope) {
                suspended.push_back(std::move(one));
            }
        }
        return suspended;
    }
    void cancel() noexcept
    {
        for (auto const& timer : std::exchange(timers_, {})) {
            timer->cancel();
        }
    }

private:
    std::vector<std::unique_ptr<OwnTimer>> timers_;
    std::size_t next_sweep_ = 8;
};

} // namespace janus::detail
