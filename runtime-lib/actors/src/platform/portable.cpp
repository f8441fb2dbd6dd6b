// The parts of the platform layer that are the same on all systems: locks on single bytes of a
// file, and a memory barrier by signal.

#include "platform/portable.hpp"

#include <atomic>
#include <chrono>
#include <csignal>
#include <mutex>
#include <thread>

#include <fcntl.h>
#include <unistd.h>

// Linux, macOS and POSIX.1-2024 have locks of the open file description. There is no fallback,
// because a process loses its older POSIX locks when any code closes the same file.
#if !defined(F_OFD_SETLK)
#error "Janus needs locks of open file descriptions (F_OFD_SETLK) for the owners of an SQLite store"
#endif

namespace janus::detail::platform {

// -- locks of files

namespace {

struct flock byte_range(short type, std::int64_t offset)
{
    struct flock range{};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    range.l_start = offset;
    range.l_len = 1;
    return range;
}

bool is_range_locked(int file, struct flock range)
{
    return ::fcntl(file, F_OFD_GETLK, &range) != 0 || range.l_type != F_UNLCK;
}

} // namespace

bool lock_byte(int file, std::int64_t offset)
{
    struct flock range = byte_range(F_WRLCK, offset);
    return ::fcntl(file, F_OFD_SETLK, &range) == 0;
}

void unlock_byte(int file, std::int64_t offset)
{
    struct flock range = byte_range(F_UNLCK, offset);
    ::fcntl(file, F_OFD_SETLK, &range);
}

bool is_byte_locked(int file, std::int64_t offset)
{
    return is_range_locked(file, byte_range(F_WRLCK, offset));
}

bool is_any_byte_locked(int file)
{
    struct flock range = byte_range(F_WRLCK, 0);
    range.l_len = 0; // has no end
    return is_range_locked(file, range);
}

// -- the barrier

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
