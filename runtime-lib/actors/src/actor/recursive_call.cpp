// Limits the depth of a recursion among coroutines, whose frames are on the heap.
#include <janus/detail/actor/recursive_call.hpp>

#include <janus/values/memory/stack.hpp>

#include "actor/cold_state.hpp"

namespace janus::detail {

namespace {

// This is about the depth that a plain function with a small frame reaches on the stack.

constexpr std::size_t max_call_depth = 250'000;
// A large frame counts as one call for each KiB, which limits the memory of a recursion.
constexpr std::size_t frame_bytes_per_call = 1'024;
// A nested task or nursery counts as this many calls, because cancellation walks through all of the
// levels.
constexpr std::size_t calls_per_task = 25;

struct LargeFrame {
    void const* address = nullptr;
    std::size_t size = 0;
};

// Only the allocator learns the size of a frame.
thread_local constinit LargeFrame last_large_frame;

} // namespace

void* allocate_large_frame(std::size_t size)
{
    void* const frame = allocate_block(size);
    last_large_frame = {frame, size};
    return frame;
}

void RecursiveCallBase::enter(void const* caller_frame, void const* callee_frame,
                              std::source_location where)
{
    ColdState& cold_state = cold_state_of(current_cell());
    calls_ = &cold_state.recursive_calls;
    outer_ = calls_->innermost_;
    nursery_ = cold_state.scopes;
    if (outer_ == nullptr) {
        depth_ = calls_->inherited_depth_ + 1;
    } else {
        depth_ = outer_->depth_ + (nursery_ == outer_->nursery_ ? 1 : calls_per_task);
    }
    // The callee is a coroutine of the library if the recursion passes through a callback.
    if (last_large_frame.address == callee_frame || last_large_frame.address == caller_frame) {
        depth_ += std::exchange(last_large_frame, {}).size / frame_bytes_per_call;
    }
    // A callee runs on its caller's stack until it first suspends.
    if (depth_ > max_call_depth || is_stack_low()) [[unlikely]] {
        panic_deep_recursion(where);
    }
    calls_->innermost_ = this;
}

void RecursiveCalls::continue_from(RecursiveCalls const& spawner) noexcept
{
    inherited_depth_ = spawner.innermost_ == nullptr ? spawner.inherited_depth_
                                                     : spawner.innermost_->depth_ + calls_per_task;
}

void RecursiveCalls::destroy_all() noexcept
{
    while (RecursiveCallBase* const call = innermost_) {
        call->leave();
        call->destroy_callee();
    }
}

} // namespace janus::detail
