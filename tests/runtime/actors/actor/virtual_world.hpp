#pragma once
// An actor system in virtual time for tests. It has one thread, no jitter and a recorded log, and
// its clock advances only when nothing can run.

#include <mutex>
#include <string>
#include <vector>

#include <janus/actor.hpp>
#include <janus/system.hpp>

#include "sim/sim_executor.hpp"

namespace virtual_world {

// Always returns the middle of the range, so that jitter does not change a delay.
class MiddleRandom final : public janus::Random {
public:
    std::uint64_t next() noexcept override { return std::uint64_t{1} << 63; }
};

class KeptLog final : public janus::Log {
public:
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        std::lock_guard const guard(lock_); // any thread may log
        lines_.emplace_back(line);
    }
    std::vector<std::string> const& lines() const { return lines_; }
    bool has(std::string_view part) const
    {
        std::lock_guard const guard(lock_);
        for (std::string const& line : lines_) {
            if (line.find(part) != std::string::npos) {
                return true;
            }
        }
        return false;
    }

private:
    mutable std::mutex lock_;
    std::vector<std::string> lines_;
};

class World {
public:
    explicit World(std::uint64_t seed = 0) : World(janus::Seams{}, seed) {}
    // Takes the output and the files from `seams`, and ignores its other members.
    explicit World(janus::Seams seams, std::uint64_t seed = 0)
        : executor_(clock_, seed),
          system(options(), janus::Seams{&clock_, &random_, &log, &executor_, nullptr, nullptr,
                                         seams.output, seams.files})
    {}

    // Runs `program`, a function that returns a task, as main would run.
    template <class F> auto run(F program) { return system.run(std::move(program)); }
    // Returns the virtual milliseconds since the start.
    std::int64_t now() { return clock_.boot_nanoseconds() / 1'000'000; }

private:
    janus::detail::ManualClock clock_;
    janus::detail::SimExecutor executor_;
    MiddleRandom random_;

    static janus::Options options()
    {
        janus::Options made;
        made.store = "memory";
        return made;
    }

public:
    KeptLog log;
    janus::ActorSystem system;
};

} // namespace virtual_world
