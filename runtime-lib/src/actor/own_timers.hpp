#pragma once
// OwnTimers: the delayed messages of an actor to itself. They belong to the incarnation that sent
// them: after a crash, a restart or a grain's sleep none arrives any more, also if it waits in the
// mailbox already. A grain that moves takes them along. Only in the actor's own turn.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "message/owned_envelope.hpp"

namespace janus::detail {

// A delayed message that is on no wheel.
struct SuspendedTimer {
    OwnedEnvelope envelope;
    std::int64_t due = 0;
};

// It becomes one of the actor's own. Any thread.
void resume_timer(Address actor, SuspendedTimer timer);

// A delayed message, as its sender holds it.
class OwnTimer {
public:
    OwnTimer() = default;
    OwnTimer(OwnTimer const&) = delete;
    OwnTimer& operator=(OwnTimer const&) = delete;
    virtual ~OwnTimer() = default;

    // The message is taken back, unless it is being handled or has been.
    virtual void cancel() noexcept = 0;
    virtual bool is_over() const noexcept = 0;
    // Without an envelope if it has fired or was cancelled.
    virtual SuspendedTimer suspend() noexcept = 0;
    // The name of its case.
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
    // Of those that were set on this node.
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
    // Those with one of these messages are cancelled instead.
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
