#pragma once
// LimitedWarnings rate-limits the warnings that a flood of messages can cause. The number of
// suppressed warnings is logged before the next one that is written. Any thread may use it.

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include <janus/seams.hpp>

namespace janus::detail {

class LimitedWarnings {
public:
    // `noun` is what the count of suppressed lines calls one of them.
    explicit LimitedWarnings(Log& log, char const* noun = "warning") : log_(log), noun_(noun) {}

    // Logs the line unless `each_second` lines have already been logged in this `second`.
    void write(std::int64_t second, std::string_view line) noexcept
    {
        if (try_admit(second)) {
            log_.write(LogLevel::warning, line);
        }
    }
    // Counts a line like `write`, but returns whether the caller should log it.
    bool try_admit(std::int64_t second) noexcept
    {
        if (second_.exchange(second, std::memory_order_relaxed) != second) {
            std::uint32_t const before = count_.exchange(0, std::memory_order_relaxed);
            if (before > each_second) {
                std::uint32_t const count = before - each_second;
                log_.write(LogLevel::warning, std::to_string(count) + " " + noun_ +
                                                  (count == 1 ? " was" : "s were") + " suppressed");
            }
        }
        return count_.fetch_add(1, std::memory_order_relaxed) < each_second;
    }

private:
    static constexpr std::uint32_t each_second = 10;

    Log& log_;
    char const* const noun_;
    std::atomic<std::int64_t> second_{-1};
    std::atomic<std::uint32_t> count_{0};
};

} // namespace janus::detail
