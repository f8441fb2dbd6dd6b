#pragma once
// Pending carries results from any thread to a request handler of the admin port. The handler polls
// it, because a `Reply` would wait for the commit of a grain that completes it, and could outlive
// the admin port's node. Copies share their state.

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include <janus/spawn.hpp>
#include <janus/task.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

template <class T> class Pending {
public:
    explicit Pending(std::size_t expected = 1) : expected_(expected) {}

    void add(T result) const
    {
        LockGuard const guard(state_->lock);
        state_->results.push_back(std::move(result));
    }
    /// Yields the results once all have been added, or those that there are after `timeout`.
    Task<std::vector<T>> wait(Duration timeout) const { return poll(*this, timeout); }

private:
    struct State {
        Lock lock;
        std::vector<T> results;
    };

    static Task<std::vector<T>> poll(Pending pending, Duration timeout)
    {
        constexpr Duration max_pause = milliseconds(16);
        for (Duration pause = milliseconds(1); timeout > Duration() && !pending.is_complete();
             pause = std::min(pause * 2, max_pause)) {
            auto sleeping = sleep(pause);
            co_await sleeping;
            timeout = timeout - pause;
        }
        co_return pending.results();
    }
    bool is_complete() const
    {
        LockGuard const guard(state_->lock);
        return state_->results.size() >= expected_;
    }
    std::vector<T> results() const
    {
        LockGuard const guard(state_->lock);
        return state_->results;
    }

    std::size_t expected_;
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

} // namespace janus::detail
