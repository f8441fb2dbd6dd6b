#pragma once

#include <atomic>
#include <cstdint>
#include <thread>

namespace soak {

/// Stalls the threads of this process at random instructions for as long as it exists, as the
/// kernel does on a busy machine. Each stall lasts long enough for the runtime to take the stalled
/// worker's queues over. Only one Preemptor may exist at a time.
class Preemptor {
public:
    explicit Preemptor(std::uint64_t seed);
    ~Preemptor();
    Preemptor(Preemptor const&) = delete;
    Preemptor& operator=(Preemptor const&) = delete;

private:
    void run(std::uint64_t seed) const;

    std::atomic<bool> is_over_{false};
    std::thread thread_;
};

} // namespace soak
