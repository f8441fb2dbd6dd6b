// Reads the clocks, the entropy and the host name of the operating system.

#include "seams/real_world.hpp"

#include <array>
#include <chrono>
#include <ctime>

#include <sys/random.h>
#include <unistd.h>

#include <janus/values/comparison/hashers.hpp>

#include "platform/platform.hpp"

namespace janus::detail {

namespace {

std::int64_t read_clock(clockid_t which) noexcept
{
    timespec now{};
    ::clock_gettime(which, &now);
    return std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
}

} // namespace

std::int64_t RealClock::boot_nanoseconds() noexcept
{
    return read_clock(platform::boot_clock);
}

std::int64_t RealClock::coarse_nanoseconds() noexcept
{
    constexpr std::int64_t interval = 100'000'000; // nanoseconds between measurements of `ahead_`
    std::int64_t const coarse = read_clock(platform::coarse_clock);
    if (coarse - measured_.load(std::memory_order_acquire) > interval) [[unlikely]] {
        std::int64_t const boot = boot_nanoseconds();
        ahead_.store(boot - read_clock(CLOCK_MONOTONIC), std::memory_order_relaxed);
        measured_.store(coarse, std::memory_order_release);
    }
    return coarse + ahead_.load(std::memory_order_relaxed);
}

std::int64_t RealClock::wall_nanoseconds() noexcept
{
    return read_clock(CLOCK_REALTIME);
}

RealRandom::RealRandom()
{
    std::uint64_t seed = 0;
    if (::getentropy(&seed, sizeof seed) != 0) {
        seed = static_cast<std::uint64_t>(read_clock(CLOCK_REALTIME));
    }
    state_.store(seed, std::memory_order_relaxed);
}

std::uint64_t RealRandom::next() noexcept
{
    // SplitMix64: each state is used once, so sharing the counter is enough.
    std::uint64_t const step = 0x9E3779B97F4A7C15U;
    std::uint64_t mixed = state_.fetch_add(step, std::memory_order_relaxed) + step;
    mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9U;
    mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBU;
    return mixed ^ (mixed >> 31);
}

Duration thread_cpu_time() noexcept
{
    return nanoseconds(read_clock(CLOCK_THREAD_CPUTIME_ID));
}

Duration process_cpu_time() noexcept
{
    return nanoseconds(read_clock(CLOCK_PROCESS_CPUTIME_ID));
}

std::string host_name()
{
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 && name[0] != 0 ? name.data() : "node";
}

// The seed of hash tables is random even in a simulation, because no result depends on the seed.
SeededHasher SeededHasher::of_process() noexcept
{
    // A generator has only 64 bits of entropy, so each word comes from a new one.
    static SeededHasher const seeded(RealRandom().next(), RealRandom().next());
    return seeded;
}

} // namespace janus::detail
