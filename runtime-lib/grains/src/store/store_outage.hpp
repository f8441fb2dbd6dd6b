#pragma once
// StoreOutage knows which shards of the store are away, judging by the requests that are being
// repeated (see StoreRetry). It logs an outage once when it begins and once when it ends, instead
// of once for every failed request. Any thread may use it.

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <janus/detail/message/cell.hpp>
#include <janus/store.hpp>
#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// The two are judged separately, because a store with a full disk can still be read. Loads,
/// lookups and claims count as `read`, and commits as `write`.
enum class StoreAccess : std::uint8_t { read, write };

class StoreOutage {
public:
    explicit StoreOutage(Runtime& runtime) : runtime_(runtime) {}

    /// Returns whether any request is being repeated. It costs one atomic load.
    bool has_retries() const noexcept { return retries_.load(std::memory_order_relaxed) != 0; }
    /// Returns true if such requests have failed for half a second without a success, and are still
    /// being repeated. A shard that cannot be read also counts as away for writing.
    bool is_away(StoreAccess access, std::size_t shard);
    bool is_any_shard_away(StoreAccess access);
    /// Reports a successful request. Outside an outage this costs one atomic load.
    void note_success(StoreAccess access, std::size_t shard) noexcept
    {
        if (is_failing_.load(std::memory_order_relaxed)) {
            end_failures(shard, access);
        }
    }
    /// Logs a failure that will not be retried, once for each grain. `grain` is a name for the log,
    /// such as `Account("ann")`.
    void report_permanent(std::string const& grain, StoreFailure const& failure);

private:
    friend class StoreRetry;

    using Kind = std::pair<std::size_t, StoreAccess>; // the shard comes first
    // The requests of one kind that are being repeated.
    struct Requests {
        std::size_t retries = 0;
        std::optional<Duration> first_failure; // since the last success
        bool is_away = false;
    };

    void add_retry(Kind kind);
    void remove_retry(Kind kind) noexcept;
    void note_failure(Kind kind, std::string const& grain, StoreFailure const& failure);
    void end_failures(std::size_t shard, StoreAccess access) noexcept;
    void log_end_if_over() noexcept;

    Runtime& runtime_;
    std::atomic<std::size_t> retries_{0};
    std::atomic<bool> is_failing_{false}; // true from a failure until the end has been logged
    Lock lock_;
    std::map<Kind, Requests> requests_;
    bool has_recovered_ = false;   // a request has succeeded since the last failure
    std::set<std::string> causes_; // the causes that were logged in this outage
    std::uint64_t delayed_ = 0;    // the requests that were repeated in this outage
    std::set<std::string> named_;  // what `report_permanent` has logged
};

} // namespace janus::detail
