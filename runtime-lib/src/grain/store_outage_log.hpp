#pragma once
// StoreOutageLog: says in the log why the store fails grains: once when that begins and once when
// it is over, not for each of their messages. Any thread.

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

    // `grain` as people write it: Account("ann").
    void begin(std::string const& grain, StoreFailure const& failure);
    // The store has written something. Cheap if there was no trouble.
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
    std::string failing_;         // what the log said
    std::uint64_t failures_ = 0;  // since then
    std::set<std::string> named_; // grains whose own rows fail
};

} // namespace janus::detail
