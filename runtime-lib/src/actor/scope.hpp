#pragma once
// Scope: an open nursery as the cell that opened it sees it. The scopes of a cell are a stack, the
// innermost first. Only the cell's own turn touches the stack.

#include <cstdint>

#include <janus/detail/actor/cancellable.hpp>

namespace janus::detail {

// Cancelled: its tasks and its block are to give up.
class Scope : public Cancellable {
public:
    virtual ~Scope() = default;

    // The block's frames are about to be destroyed: no task may go on with what they hold.
    virtual void abandon() noexcept = 0;
    // Its tasks lose their patience like the cell itself, see `begin_stop_grace`.
    virtual void notify_stop(std::int64_t limit) = 0;

    Scope* outer = nullptr;
};

} // namespace janus::detail
