#pragma once
// What a node knows of the health of its store. StoreLoad measures how loaded a shard is, and
// StoreOutage which shards are away, that is, keep failing. StorePermit and RequestLimit limit the
// requests that add to the load.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <janus/detail/message/cell.hpp>
#include <janus/store.hpp>
#include <janus/values/time_values.hpp>

#include "message/mailbox/admission.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// StorePermit is the state of one lookup or activation at a StoreGate. The gate knows a waiting
/// permit by its address, so the permit must not move until it is released.
struct StorePermit {
    enum State : std::uint8_t { none, wanted, held };

    State state = none;
    bool has_reservation = false; ///< See `StoreGate::try_reserve`. It need not be granted yet.
    bool has_caller = false;      ///< Selects the window at the gate; see `has_caller`.
    /// The shard whose gate has the permit. It is kept here, because a grain that begins to wait
    /// before the store is open does not know its shard yet.
    std::uint16_t shard = 0;
};

/// A store cannot take a request back, and may keep it for as long as a table is locked or a disk
/// hangs. RequestLimit bounds the memory of the requests whose callers can give up and send more.
/// Any thread may use it, and the requests may outlive it.
class RequestLimit {
public:
    /// Returns false if the weights of the open requests have reached `limit`. Otherwise it adds
    /// this request, which stays open until `done` and its copies have been destroyed.
    template <class Result>
    bool try_add(std::function<void(Result)>& done, std::size_t limit, std::size_t weight = 1)
    {
        if (open_->load() >= limit) {
            return false;
        }
        *open_ += weight;
        std::shared_ptr<void> guard(nullptr, [open = open_, weight](void*) { *open -= weight; });
        done = [guard = std::move(guard), report = std::move(done)](Result result) {
            report(std::move(result));
        };
        return true;
    }

private:
    std::shared_ptr<std::atomic<std::size_t>> open_ = std::make_shared<std::atomic<std::size_t>>(0);
};

/// StoreLoad counts the lookups, claims, loads and commits that are in one shard of the store, and
/// predicts how long another one will take. Any thread may use it.
///
/// Requests are numbered, and the backlog is the distance from the highest completed number to the
/// highest sent one. A request that others have overtaken, such as one for a locked row, therefore
/// does not count.
class StoreLoad {
public:
    /// Describes what an ask needs from the store.
    struct Need {
        std::uint64_t requests = 1;       ///< one after the other
        std::uint64_t requests_ahead = 0; ///< that the grains in the StoreGate will send first
        Duration waited{};                ///< by the first of those grains
    };

    explicit StoreLoad(Runtime& runtime) : runtime_(runtime) {}

    /// Counts a request that is about to be sent. Pass the result to `end_request` when the store
    /// has called back. Neither function reads the clock or locks while the backlog is short.
    std::uint64_t begin_request() noexcept;
    void end_request(std::uint64_t number) noexcept;
    /// Counts a request, and returns a callback for it that ends it and then calls `done`.
    template <class Done> auto counted(Done done)
    {
        return [this, number = begin_request(), done = std::move(done)](auto result) {
            end_request(number);
            done(std::move(result));
        };
    }

    /// Returns whether enough requests are waiting to measure the store. It costs one atomic load.
    bool has_backlog() const noexcept { return round_end_.load(std::memory_order_relaxed) != 0; }
    /// Returns true if no prediction could refuse the request. It takes no lock.
    bool surely_admits(ReplySlot const& request) const noexcept;
    /// Returns the recent time for one request, or zero if it is unknown.
    Duration time_per_request() const noexcept
    {
        return nanoseconds(nanoseconds_per_request_.load(std::memory_order_relaxed));
    }
    /// Returns the expected delay of an ask with this need. `now` is the time since the runtime
    /// started.
    Duration predict(Need need, Duration now);
    /// See `DelayPredictor::admit`.
    bool admit(Duration delay, Duration time_left, Duration now);
    /// Sends an empty request if the store has made no progress for a while. If only locked rows
    /// are waiting, that request overtakes them, and the backlog ends.
    void probe_if_stalled(Store& store, std::size_t shard, Duration now);
    /// Returns for how long a backlog has made no measurable progress, or zero without a backlog.
    Duration stalled_time(Duration now);

    /// Returns the highest number of a completed request.
    std::uint64_t last_completed() const noexcept { return last_completed_.load(); }
    std::uint64_t backlog() const noexcept;

private:
    void advance_rounds() noexcept;
    void publish_slow_time(Duration now) noexcept;

    Runtime& runtime_;
    std::atomic<std::uint64_t> last_sent_{0};
    std::atomic<std::uint64_t> last_completed_{0};
    // The last request of the round, or 0 between rounds. Grains read it before each message, so it
    // does not share a cache line with the counters.
    alignas(64) std::atomic<std::uint64_t> round_end_{0};
    // The predictor's `slow_time` is at most the time since this instant.
    std::atomic<std::int64_t> slow_since_ms_{0};
    std::atomic<std::int64_t> nanoseconds_per_request_{0};
    std::atomic<bool> is_probing_{false};

    Lock lock_;
    DelayPredictor predictor_;
    std::uint64_t round_start_ = 0; // the last request before the round
    Duration round_began_;
};

/// Reading and writing are judged separately, because a store with a full disk can still be read.
/// Loads, lookups and claims count as `read`, and commits as `write`.
enum class StoreAccess : std::uint8_t { read, write };

/// StoreOutage knows which shards of the store are away, judging by the requests that are being
/// repeated (see StoreRetry). It logs an outage once when it begins and once when it ends, instead
/// of once for every failed request. Any thread may use it.
class StoreOutage {
public:
    explicit StoreOutage(Runtime& runtime) : runtime_(runtime) {}

    /// Returns whether any request is being repeated. It costs one atomic load.
    bool has_retries() const noexcept { return retries_.load(std::memory_order_relaxed) != 0; }
    /// Returns true if such requests have failed for half a second without a success, and are still
    /// being repeated. A shard that cannot be read also counts as away for writing.
    bool is_away(StoreAccess access, std::size_t shard);
    /// Returns true if `is_away` holds for some shard.
    bool is_any_shard_away(StoreAccess access);
    /// Returns whether a request or a heartbeat has failed in this time.
    bool has_failed_within(Duration time) const noexcept;
    /// Reports a failed request that no StoreRetry repeats, such as a heartbeat.
    void note_failure() noexcept;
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

    /// Is true while a member's heartbeats are overdue, which an idle node notices too.
    std::atomic<bool> is_silent{false};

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
    std::atomic<std::int64_t> failed_at_ms_{INT64_MIN};
    std::atomic<bool> is_failing_{false}; // true from a failure until the end has been logged
    Lock lock_;
    std::map<Kind, Requests> requests_;
    bool has_recovered_ = false;   // a request has succeeded since the last failure
    std::set<std::string> causes_; // the causes that were logged in this outage
    std::uint64_t delayed_ = 0;    // the requests that were repeated in this outage
    std::set<std::string> named_;  // what `report_permanent` has logged
};

} // namespace janus::detail
