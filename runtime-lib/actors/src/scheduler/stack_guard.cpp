// Handles the fault of a stack overflow on an alternate signal stack, and names the actor and its
// message on standard error.

#include "scheduler/stack_guard.hpp"

#include <atomic>
#include <cstdint>
#include <string_view>

#include <csignal>
#include <unistd.h>

#include <janus/detail/memory/memory_pool.hpp>

#include "platform/platform.hpp"
#include "seams/buffered_output.hpp"
#include "seams/thread_stack.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t handler_stack_size = 32'768;

thread_local constinit platform::AddressRange guarded;
std::atomic<DescribeThread> actor_describer{nullptr};
std::atomic<DescribeThread> message_describer{nullptr};
// Touching the guard of a stack raises SIGSEGV on Linux, and SIGBUS on macOS.
struct sigaction previous_segv_action;
struct sigaction previous_bus_action;

void write_error(std::string_view text) noexcept
{
    [[maybe_unused]] auto const written = ::write(STDERR_FILENO, text.data(), text.size());
}

extern "C" void janus_on_fault(int signal, siginfo_t* info, void*)
{
    flush_stdout_unless_stalled();
    auto const address = reinterpret_cast<std::uintptr_t>(info->si_addr);
    if (address >= guarded.begin && address < guarded.end && wait_for_standard_error()) {
        constexpr unsigned timeout_seconds = 2;
        char buffer[256];
        write_error("stack exhausted: ");
        write_error(
            {buffer, actor_describer.load(std::memory_order_relaxed)(buffer, sizeof buffer)});
        ::alarm(timeout_seconds);
        write_error(
            {buffer, message_describer.load(std::memory_order_relaxed)(buffer, sizeof buffer)});
        write_error(" (deep recursion in C++, or very large local variables)\n");
    }
    // The instruction faults again after the return, and the previous handler then gets the signal.
    ::sigaction(signal, signal == SIGBUS ? &previous_bus_action : &previous_segv_action, nullptr);
}

} // namespace

StackGuard::StackGuard()
{
    if (JANUS_SANITIZED) {
        return;
    }
    handler_stack_ = std::make_unique<char[]>(handler_stack_size);
    stack_t stack{};
    stack.ss_sp = handler_stack_.get();
    stack.ss_size = handler_stack_size;
    if (::sigaltstack(&stack, nullptr) == 0) {
        // The range may include the whole stack, because the stack itself never faults.
        constexpr std::size_t largest_guard = std::size_t{64} << 10;
        guarded = this_thread_stack();
        guarded.begin -= largest_guard;
    }
}

StackGuard::~StackGuard()
{
    if (handler_stack_ != nullptr) {
        guarded = {};
        stack_t off{};
        off.ss_flags = SS_DISABLE;
        ::sigaltstack(&off, nullptr);
    }
}

void report_exhausted_stacks(DescribeThread actor, DescribeThread message)
{
    message_describer.store(message);
    if (JANUS_SANITIZED || actor_describer.exchange(actor) != nullptr) {
        return;
    }
    struct sigaction action = {};
    action.sa_sigaction = &janus_on_fault;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    ::sigaction(SIGSEGV, &action, &previous_segv_action);
    ::sigaction(SIGBUS, &action, &previous_bus_action);
}

} // namespace janus::detail
