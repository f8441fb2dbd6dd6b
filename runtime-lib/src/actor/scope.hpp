#pragma once
// Scope: an open nursery as the cell that opened it sees it. The scopes of a cell are a stack, the
// innermost first. Only the cell's own turn touches the stack.

#include <atomic>
#include <cstdint>

namespace janus::detail {

class Scope {
public:
    Scope() = default;
    Scope(Scope const&) = delete;
    Scope& operator=(Scope const&) = delete;
    virtual ~Scope() = default;

    // Its tasks and its block are to give up. Any thread.
    bool is_cancelled() const noexcept { return cancelled_.load(std::memory_order_acquire); }
    // The block's frames are about to be destroyed: no task may go on with what they hold.
    virtual void abandon() noexcept = 0;
    // Its tasks lose their patience like the cell itself, see `lose_patience`.
    virtual void hurry(std::int64_t limit) = 0;

    Scope* outer = nullptr;

protected:
    std::atomic<bool> cancelled_{false};
};

} // namespace janus::detail
