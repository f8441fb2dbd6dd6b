#include "platform/portable.hpp"

#include <atomic>
#include <chrono>
#include <csignal>
#include <mutex>
#include <thread>

namespace janus::detail::platform {

namespace {

// The thread whose signal handler `signal_barrier` is waiting for, if any.
std::atomic<pthread_t> awaited_thread{};

// The handler runs between two instructions of its thread. It releases what the thread wrote before
// them, and acquires what the caller of `signal_barrier` wrote.
extern "C" void janus_on_barrier_signal(int)
{
    pthread_t self = ::pthread_self();
    awaited_thread.compare_exchange_strong(self, pthread_t{});
}

// SIGURG is ignored by default, and hardly any program has a use for it.
constexpr int barrier_signal = SIGURG;

bool install_barrier_handler()
{
    struct sigaction action = {};
    action.sa_handler = &janus_on_barrier_signal;
    action.sa_flags = SA_RESTART;
    return ::sigaction(barrier_signal, &action, nullptr) == 0;
}

} // namespace

bool signal_barrier(pthread_t other) noexcept
{
    // A thread that blocks the signal, or waits for a disk, must not hold up the caller for long.
    constexpr std::chrono::milliseconds timeout(10);
    static bool const has_handler = install_barrier_handler();
    static auto* const one_at_a_time = new std::mutex;
    std::lock_guard const guard(*one_at_a_time);
    awaited_thread.store(other);
    if (has_handler && ::pthread_kill(other, barrier_signal) == 0) {
        auto const deadline = std::chrono::steady_clock::now() + timeout;
        while (awaited_thread.load() == other && std::chrono::steady_clock::now() < deadline) {
            std::this_thread::yield();
        }
    }
    return awaited_thread.exchange(pthread_t{}) != other;
}

} // namespace janus::detail::platform
