#pragma once
// Lets a coroutine wait for a call to the store, which reports its result through a callback.

#include <functional>
#include <memory>
#include <utility>

#include <janus/detail/task/spawn_blocking.hpp>

namespace janus::detail {

template <class Outcome> class StoreCall final : public BlockingJob {
public:
    using Call = std::function<void(std::function<void(Outcome)>)>;

    explicit StoreCall(Call call) : call_(std::move(call)) {}

    // Only simulations call this. Their store may be slow too, so the call is left to `start`.
    void run() noexcept override {}
    void start(std::shared_ptr<BlockingJob> const& self) override
    {
        call_([this, self](Outcome found) {
            outcome = std::move(found);
            finish();
        });
    }

    Outcome outcome;

private:
    Call const call_;
};

/// Runs `call(done)`, which must pass `done` to one method of the store, and yields what the store
/// reports. Throws Cancelled if the waiting task is cancelled first.
template <class Outcome> Task<Outcome> call_store(typename StoreCall<Outcome>::Call call)
{
    auto const job = std::make_shared<StoreCall<Outcome>>(std::move(call));
    BlockingWait waiting(job);
    co_await waiting;
    co_return std::move(job->outcome);
}

} // namespace janus::detail
