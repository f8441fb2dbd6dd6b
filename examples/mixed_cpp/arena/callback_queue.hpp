#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

namespace arena {

/// Collects calls from any thread, until the frame loop runs them.
class CallbackQueue {
public:
    /// Returns a function that queues a call of `callback`. It may outlive the queue.
    template <class F> auto wrap(F callback)
    {
        return [calls = calls_, callback](auto argument) {
            std::lock_guard const guard(calls->lock);
            calls->list.push_back([callback, argument] { callback(argument); });
        };
    }

    /// Makes the calls that have been queued so far, and never waits for more.
    void run()
    {
        std::unique_lock guard(calls_->lock);
        auto const taken = std::exchange(calls_->list, {});
        guard.unlock();
        for (auto const& call : taken) {
            call();
        }
    }

private:
    struct Calls {
        std::mutex lock;
        std::vector<std::function<void()>> list;
    };

    std::shared_ptr<Calls> calls_ = std::make_shared<Calls>();
};

} // namespace arena
