// Threads with POSIX alone.

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "platform/platform.hpp"
#include "platform/portable.hpp"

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
    return signal_barrier(other);
}

unsigned processor_count() noexcept
{
    return std::max(std::thread::hardware_concurrency(), 1U);
}

AddressRange stack_range() noexcept
{
    return estimate_stack_range();
}

// POSIX cannot direct the signal of a CPU timer to one thread, and `pthread_kill` would make a
// blocking call of the program fail with EINTR. This platform therefore takes no samples.
SampledThread this_sampled_thread() noexcept
{
    return {};
}

Duration cpu_time_of(SampledThread) noexcept
{
    return {};
}

// In POSIX, the nice value belongs to the whole process.
void lower_priority(SampledThread, int) noexcept {}

bool has_lowered_priority() noexcept
{
    return false;
}

std::vector<void*> sample_stack(SampledThread, Duration, void (*)(void*), void*)
{
    return {};
}

} // namespace janus::detail::platform
