// Threads with POSIX alone.

#include "platform/platform.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <thread>
#include <vector>

#include "platform/stack_estimate.hpp"

namespace janus::detail::platform {

namespace {

struct Sleeper {
    void const* word;
    std::condition_variable woken{};
};

// One list serves all words, because only idle workers and watch threads ever sleep here.
struct Sleepers {
    std::mutex mutex;
    std::vector<Sleeper*> list;
};

// The list is never destroyed, because a stuck worker may outlive `main`.
Sleepers& sleepers()
{
    static Sleepers* const all = new Sleepers;
    return *all;
}

// The thread whose signal handler `barrier_with` is waiting for, if any.
std::atomic<pthread_t> awaited_thread{};

// The handler runs between two instructions of its thread. It releases what the thread wrote before
// them, and acquires what the caller of `barrier_with` wrote.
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

void wait(std::atomic<std::uint32_t>& word, std::uint32_t seen, timespec const* limit) noexcept
{
    Sleepers& all = sleepers();
    std::unique_lock lock(all.mutex);
    if (word.load() != seen) {
        return;
    }
    Sleeper self{&word};
    all.list.push_back(&self);
    if (limit == nullptr) {
        self.woken.wait(lock);
    } else {
        self.woken.wait_for(lock, std::chrono::seconds(limit->tv_sec) +
                                      std::chrono::nanoseconds(limit->tv_nsec));
    }
    std::erase(all.list, &self);
}

void wake(std::atomic<std::uint32_t>& word, int count) noexcept
{
    Sleepers& all = sleepers();
    std::lock_guard const guard(all.mutex);
    for (Sleeper* const sleeper : all.list) {
        if (sleeper->word == &word && count-- > 0) {
            sleeper->word = nullptr; // so that the next call wakes another thread
            sleeper->woken.notify_one();
        }
    }
}

bool barrier_with(pthread_t other) noexcept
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

unsigned processor_count() noexcept
{
    return std::max(std::thread::hardware_concurrency(), 1U);
}

AddressRange stack_range() noexcept
{
    return estimate_stack_range();
}

} // namespace janus::detail::platform
