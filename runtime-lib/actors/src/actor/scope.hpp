#pragma once
// A Scope is an open nursery as seen by the cell that opened it. A cell's scopes form a stack,
// innermost first, which only the cell's own turn touches.

#include <cstdint>

#include <janus/detail/actor/cancellable.hpp>

namespace janus::detail {

// Cancelling a scope cancels both its tasks and its block.
class Scope : public Cancellable {
public:
    virtual ~Scope() = default;

    // Ends the tasks because the block's frames, which they may refer to, are about to be
    // destroyed.
    virtual void abandon() noexcept = 0;
    // Passes the cell's stop deadline on to the tasks; see `begin_stop_grace`.
    virtual void notify_stop(std::int64_t limit) = 0;

    Scope* outer = nullptr;
};

} // namespace janus::detail
