#include "seams/limited_warnings.hpp"

#include <fmt/format.h>

namespace janus::detail {

void LimitedWarnings::write(std::int64_t second, std::string_view line) noexcept
{
    if (second_.exchange(second, std::memory_order_relaxed) != second) {
        std::uint32_t const before = count_.exchange(0, std::memory_order_relaxed);
        if (before > each_second) {
            std::uint32_t const count = before - each_second;
            log_.write(LogLevel::warning, count == 1
                                              ? "1 warning was suppressed"
                                              : fmt::format("{} warnings were suppressed", count));
        }
    }
    if (count_.fetch_add(1, std::memory_order_relaxed) < each_second) {
        log_.write(LogLevel::warning, line);
    }
}

} // namespace janus::detail
