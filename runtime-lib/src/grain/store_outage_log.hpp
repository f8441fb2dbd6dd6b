#pragma once
// StoreOutageLog logs a failure of the store once when it begins and once when it ends, instead of
// once for every failed message. Any thread may use it.

#include <atomic>
#include <cstdint>
#include <set>
#include <string>

#include <janus/seams.hpp>
#include <janus/store.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class StoreOutageLog {
public:
    explicit StoreOutageLog(Log& log) : log_(log) {}

    // Reports a failed request. `grain` is a name for the log, such as `Account("ann")`.
    void begin(std::string const& grain, StoreFailure const& failure);
    // Reports a successful write. Outside an outage this costs one atomic load.
    void end() noexcept
    {
        if (is_failing_.load(std::memory_order_relaxed)) {
            report_end();
        }
    }

private:
    static constexpr std::size_t max_named = 100;

    void begin_for_row(std::string const& grain, StoreFailure const& failure);
    void report_end() noexcept;

    Log& log_;
    std::atomic<bool> is_failing_{false};
    Lock lock_;
    std::string failing_;         // the failure that was logged last
    std::uint64_t failures_ = 0;  // failed requests during this outage
    std::set<std::string> named_; // grains already logged for a failure of their own row
};

} // namespace janus::detail
