#pragma once
// StackGuard reports which actor and message overflowed a thread's stack, before the process dies.
// Recursion in Janus panics before that happens, but hand-written C++ has no checks. The guard is
// disabled in sanitizer builds, which have their own report.

#include <cstddef>
#include <memory>

namespace janus::detail {

// Guards the constructing thread while the object exists.
class StackGuard {
public:
    StackGuard();
    StackGuard(StackGuard const&) = delete;
    StackGuard& operator=(StackGuard const&) = delete;
    ~StackGuard();

private:
    std::unique_ptr<char[]> handler_stack_;
};

// Writes a description of the thread's activity into the buffer and returns its length. A signal
// handler calls it on that thread.
using DescribeThread = std::size_t (*)(char* buffer, std::size_t size) noexcept;

// Installs the process-wide handler. Every fault is then passed on to the previous handler.
// `message` may allocate and could therefore deadlock, in which case an alarm ends the process.
void report_exhausted_stacks(DescribeThread actor, DescribeThread message);

} // namespace janus::detail
