#pragma once
// Charges the memory of values to the handler that allocates them; see MemoryLedger.

#include <utility>

#include <janus/detail/message/cell.hpp>

#include "memory/memory_ledger.hpp"

namespace janus::detail {

/// Starts to charge handlers in the whole process. Further calls change nothing.
void limit_turn_memory() noexcept;

/// Describes the cell's present handler. Call it in the cell's turn.
MemoryUser memory_user_of(Cell& cell);

/// Lets the rest of the cell's handler count as a new message. Call it in the cell's turn.
inline void restart_turn_memory(Cell& cell) noexcept
{
    cell.handled.store(message_number(cell), std::memory_order_relaxed);
}

/// The user of the thread's innermost `MemoryScope`, or null.
extern thread_local constinit MemoryUser const* scoped_memory_user;

/// Says whose code the thread runs. Without a scope, a cell's coroutine counts as its handler, and
/// all other code as the runtime. A scope must not span a suspension.
class MemoryScope {
public:
    /// Charges `user`, on any thread.
    explicit MemoryScope(MemoryUser const& user) noexcept
        : user_(user), outer_(std::exchange(scoped_memory_user, &user_))
    {}
    /// Charges the running cell in this role.
    explicit MemoryScope(MemoryUser::Role role) noexcept : MemoryScope(MemoryUser{role}) {}
    MemoryScope(MemoryScope const&) = delete;
    MemoryScope& operator=(MemoryScope const&) = delete;
    ~MemoryScope() { scoped_memory_user = outer_; }

private:
    MemoryUser const user_;
    MemoryUser const* const outer_;
};

} // namespace janus::detail
