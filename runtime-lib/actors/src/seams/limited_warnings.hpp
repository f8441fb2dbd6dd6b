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
    explicit LimitedWarnings(Log& log) : log_(log) {}

    // Logs the line unless `each_second` lines have already been logged in this `second`.
    void write(std::int64_t second, std::string_view line) noexcept
    {
        if (second_.exchange(second, std::memory_order_relaxed) != second) {
            std::uint32_t const before = count_.exchange(0, std::memory_order_relaxed);
            if (before > each_second) {
                std::uint32_t const count = before - each_second;
                log_.write(LogLevel::warning,
                           count == 1 ? "1 warning was suppressed"
                                      : std::to_string(count) + " warnings were suppressed");
            }
        }
        if (count_.fetch_add(1, std::memory_order_relaxed) < each_second) {
            log_.write(LogLevel::warning, line);
        }
    }

private:
    static constexpr std::uint32_t each_second = 10;

    Log& log_;
    std::atomic<std::int64_t> second_{-1};
    std::atomic<std::uint32_t> count_{0};
};

} // namespace janus::detail
