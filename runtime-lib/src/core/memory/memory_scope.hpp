#pragma once
// MemoryScope decides whether an allocation may panic with P006, and who is charged for it.

#include <utility>

#include "memory/memory_ledger.hpp"

namespace janus::detail {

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
