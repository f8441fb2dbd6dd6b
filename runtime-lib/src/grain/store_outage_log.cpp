#include "grain/store_outage_log.hpp"

#include <fmt/format.h>

namespace janus::detail {

void StoreOutageLog::begin(std::string const& grain, StoreFailure const& failure)
{
    LockGuard const guard(lock_);
    if (failure.is_row_specific) {
        return begin_for_row(grain, failure);
    }
    ++failures_;
    if (failing_ == failure.text) {
        return;
    }
    failing_ = failure.text;
    is_failing_.store(true, std::memory_order_relaxed);
    log_.write(LogLevel::error, fmt::format("{} {} is the first to fail", failure.text, grain));
}

// The end of such a failure is not logged, because writes of other grains say nothing about it.
void StoreOutageLog::begin_for_row(std::string const& grain, StoreFailure const& failure)
{
    if (named_.size() > max_named || !named_.insert(grain).second) {
        return;
    }
    bool const is_last = named_.size() > max_named;
    log_.write(LogLevel::error,
               fmt::format("{} {} fails{}", failure.text, grain,
                           is_last ? "; further failing grains will not be listed" : ""));
}

void StoreOutageLog::report_end() noexcept
{
    LockGuard const guard(lock_);
    if (is_failing_.exchange(false, std::memory_order_relaxed)) {
        log_.write(
            LogLevel::warning,
            fmt::format(
                "the store works again; {} grain activations and messages failed during the outage",
                failures_));
        failing_.clear();
        failures_ = 0;
    }
}

} // namespace janus::detail
