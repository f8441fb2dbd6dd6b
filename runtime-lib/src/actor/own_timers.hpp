#pragma once
// OwnTimers: the delayed messages of an actor to itself. They belong to the incarnation that sent
// them: after a crash, a restart or a grain's sleep none arrives any more, also if it waits in the
// mailbox already. Only in the actor's own turn.

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace janus::detail {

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
        return std::all_of(timers_.begin(), timers_.end(),
                           [](auto const& one) { return one->is_over(); });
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
