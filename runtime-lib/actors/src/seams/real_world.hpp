#pragma once
// What a real system reads from its machine: clocks, CPU times, randomness and its own identity.
// Any thread may use them.

#include <atomic>
#include <cstdint>
#include <string>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

// The clocks of the operating system. The coarse clock lags by at most 10 ms.
class RealClock final : public Clock {
public:
    std::int64_t boot_nanoseconds() noexcept override;
    std::int64_t wall_nanoseconds() noexcept override;
    std::int64_t coarse_nanoseconds() noexcept override;
    std::int64_t coarse_error() const noexcept override { return 10'000'000; }

private:
    // How far the boot clock is ahead of the coarse clock, and when that was measured. The offset
    // grows only while the machine is suspended.
    std::atomic<std::int64_t> ahead_{0};
    std::atomic<std::int64_t> measured_{INT64_MIN / 2};
};

// A counter-based generator seeded by the operating system; threads may share it.
class RealRandom final : public Random {
public:
    RealRandom();
    std::uint64_t next() noexcept override;

private:
    std::atomic<std::uint64_t> state_;
};

/// Returns the CPU time that the calling thread has used, which does not advance while the
/// operating system runs other threads. It costs a system call.
Duration thread_cpu_time() noexcept;
/// Returns the CPU time that all threads of the process have used. It costs a system call.
Duration process_cpu_time() noexcept;

/// Returns the name of the machine, or "node" if it has none.
std::string host_name();

} // namespace janus::detail
