#pragma once
// StoreReply lets a PolledTask in a grain's cell await one call to the store:
//
//     StoreReply<LoadResult> reply(cell);
//     store.read(key, reply.callback());
//     LoadResult row = co_await reply;
//
// It may be destroyed before the store has called back.

#include <atomic>
#include <coroutine>
#include <memory>
#include <utility>

#include "message/runtime.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

template <class Result> class StoreReply final : public PollCondition {
public:
    explicit StoreReply(Cell& cell) : cell_(cell) {}

    /// Returns the function that the store must call exactly once, on any thread. Until then the
    /// request counts as pending work.
    auto callback()
    {
        cell_.runtime->begin_pending();
        return [slot = slot_, &cell = cell_, &runtime = *cell_.runtime](Result result) {
            slot->result = std::move(result);
            slot->is_ready.store(true, std::memory_order_release);
            wake(cell);
            runtime.end_pending();
        };
    }

    bool poll() override { return slot_->is_ready.load(std::memory_order_acquire); }
    bool await_ready() { return poll(); }
    template <class Promise> void await_suspend(std::coroutine_handle<Promise> caller) noexcept
    {
        caller.promise().condition = this;
    }
    Result await_resume() { return std::move(slot_->result); }

private:
    struct Slot {
        Result result;
        std::atomic<bool> is_ready{false};
    };

    Cell& cell_;
    std::shared_ptr<Slot> const slot_ = std::make_shared<Slot>();
};

} // namespace janus::detail
