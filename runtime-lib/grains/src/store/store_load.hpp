#pragma once
// StoreLoad counts the lookups, claims, loads and commits that are in one shard of the store, and
// predicts how long another one will take. Any thread may use it.
//
// Requests are numbered, and the backlog is the distance from the highest completed number to the
// highest sent one. A request that others have overtaken, such as one for a locked row, therefore
// does not count.

#include <atomic>
#include <cstdint>
#include <utility>

#include <janus/store.hpp>

#include "message/mailbox/delay_predictor.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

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
    Duration predict(Need need, Duration now);
    /// See `DelayPredictor::admit`.
    bool admit(Duration delay, Duration time_left, Duration now);
    /// Sends an empty request if the store has made no progress for a while. If only locked rows
    /// are waiting, that request overtakes them, and the backlog ends.
    void probe_if_stalled(Store& store, std::size_t shard, Duration now);
    /// Returns for how long a backlog has made no measurable progress, or zero without a backlog.
    Duration stalled_time(Duration now);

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

} // namespace janus::detail
