#pragma once
// Most statements of SQLite find all their pages in memory, and end sooner than another thread
// could wake up. A statement therefore begins on the caller's worker, on a stack of its own, and
// moves to the connection's thread only when it is about to block. See docs/internals/sql.md.

#include <functional>
#include <memory>

namespace janus::detail {

/// Calls one function repeatedly. The function must not throw, and must hold neither a mutex nor
/// the address of a thread-local variable when it calls `leave_worker`.
class MovableCall {
public:
    explicit MovableCall(std::function<void()> function);
    ~MovableCall();

    /// Begins a call on this thread, if the platform can move it. Returns whether it has ended.
    /// Otherwise another thread must call `finish`.
    bool try_on_worker();
    /// Continues the call that has left its worker, or else makes a whole call.
    void finish();
    /// Makes `try_on_worker` return, and returns in `finish`. It does nothing on other threads.
    static void leave_worker();

private:
    struct Fiber;

    std::function<void()> const function_;
    std::unique_ptr<Fiber> fiber_; // null until the first `try_on_worker`
};

/// Returns the name of SQLite's default VFS, with a call of `leave_worker` before each use of the
/// disk.
char const* worker_leaving_vfs();

} // namespace janus::detail
