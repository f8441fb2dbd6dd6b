#pragma once
// Paces the requests of grains to the store: how many may be open at once, and when one that has
// failed is repeated.

#include <atomic>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "message/timer.hpp"
#include "seams/backoff.hpp"
#include "store/store_health.hpp"

namespace janus::detail {

class StoreGates;

/// StoreGate limits how many lookups and activations use one shard of the store at once. The others
/// wait in line here, where they can still be cancelled, and where they do not delay commits. While
/// sends have put too much work into the line, the gate also pauses the actors that send to
/// inactive grains. Any thread may use it, but each permit belongs to the turns of one grain.
///
/// The gate also bounds the memory of the rows on their way. A request first returns its row only
/// if that is small enough. For a larger one, the grain reserves memory and repeats the request.
/// Such a wait cannot be cancelled, so a window limits the permits of each grain type. It opens as
/// in TCP's slow start (RFC 5681), and narrows with a large write or a reservation that waits.
/// Callers have a window of their own, so that a job on large grains delays only those grains.
class StoreGate {
public:
    /// Asks are refused and senders pause while this many grains wait, which bounds their memory.
    /// Each shard has an equal part of this limit.
    static constexpr std::size_t max_waiting_grains = 50'000;
    /// The size of a window at first, and after an idle time.
    static constexpr std::size_t initial_window = 16;

    /// Describes what an ask needs from the store.
    struct Need {
        std::uint64_t requests = 1;          ///< one after the other
        StorePermit const* permit = nullptr; ///< which the grain must first get, if any
    };

    /// Says why a grain needs the store.
    enum class Reason : std::uint8_t {
        ask,
        send,  ///< or a reminder, or anything else that admission control cannot refuse
        urgent ///< another node or a sender has begun the work, so the grain passes the line
    };

    StoreGate(Runtime& runtime, StoreGates& gates, std::size_t shard)
        : runtime_(runtime), gates_(gates), shard_(shard), load_(runtime)
    {}

    /// Returns the measured load of the gate's shard.
    StoreLoad& load() noexcept { return load_; }
    /// Counts the shard's `LimitedReads`.
    RequestLimit& reads() noexcept { return reads_; }
    /// Returns this gate's part of `max_waiting_grains`.
    std::size_t max_waiting() const noexcept;

    /// Returns true once the permit is held. Otherwise the grain is in line, and its cell is woken
    /// when it should ask again.
    bool try_acquire(StorePermit& permit, GrainContext const& grain, Reason reason);
    /// Returns the permit and its reservation, or leaves the line. The permit may be in any state.
    void release(StorePermit& permit, GrainType const& type) noexcept;
    /// Returns the `max_bytes` for a request with this permit, whose reservation must not be
    /// waiting.
    std::size_t max_row_bytes(StorePermit const& permit) noexcept;
    /// Reserves memory for a row of this size until the permit is released. Works like
    /// `try_acquire`, and needs a permit that is held.
    bool try_reserve(StorePermit& permit, GrainContext const& grain, std::size_t bytes);
    /// Narrows the type's windows for a write of this size, because the next grains may grow too.
    void note_write(GrainType const& type, std::size_t bytes);
    /// Empties the line without waking a grain. Call it before the grains are destroyed.
    void close() noexcept;

    /// Returns false if `admit` is certain to admit every ask. It takes no lock.
    bool is_busy() const noexcept { return load_.has_backlog() || waiting_count() != 0; }
    std::size_t waiting_count() const noexcept
    {
        return waiting_count_.load(std::memory_order_relaxed);
    }
    /// Returns the cell for which paused senders wait, or null unless the shard is congested.
    Cell* congested_cell() const noexcept { return congested_cell_.load(); }
    bool is_congested() const noexcept { return congested_cell() != nullptr; }
    /// Returns whether the store can serve the ask in time. A refusal is reported, but the caller
    /// must fail the ask.
    bool admit(GrainContext const& grain, ReplySlot const& request, Need need);

private:
    struct Window;
    struct Waiting {
        StorePermit const* permit;
        Window* window;
        Cell* cell;
        Duration since;
        std::uint64_t number; // rises in the order of arrival
        bool is_urgent;
        bool is_for_send;
    };
    using Line = std::list<Waiting>;
    // Each window has its own lines, so that a full window delays no other.
    struct Window {
        std::size_t size = initial_window;
        std::size_t holders = 0;
        Duration idle_since;
        Line line;
        Line urgent_line;

        bool is_open() const noexcept { return holders < size; }
    };
    struct Reservation {
        StorePermit const* permit;
        Cell* cell;
        std::size_t bytes;
    };

    Duration now() const noexcept;
    std::size_t max_holders() const noexcept;
    std::size_t read_budget() const noexcept;
    std::size_t busy_holders() const noexcept { return holders_ - waiting_reservations_; }
    std::size_t position_of_reservation(StorePermit const& permit) const noexcept;
    Window& window_of(StorePermit const& permit, GrainType const& type)
    {
        return windows_[{&type, permit.has_caller}];
    }
    void narrow_window(Window& window, std::size_t row_bytes) const noexcept;
    void serve_waiting() noexcept;
    std::optional<Line::iterator> next_in_line() noexcept;
    void leave_line(Line::iterator place) noexcept;
    void update_congestion();

    Runtime& runtime_;
    StoreGates& gates_;
    std::size_t const shard_;
    StoreLoad load_;
    RequestLimit reads_;
    std::atomic<Cell*> congested_cell_{nullptr};
    std::atomic<std::size_t> waiting_count_{0};

    Lock lock_;
    std::size_t holders_ = 0;
    std::map<std::pair<GrainType const*, bool>, Window> windows_; // see `window_of`
    std::size_t waiting_sends_ = 0; // the grains in line that have joined it for a send
    std::uint64_t arrivals_ = 0;
    std::unordered_map<StorePermit const*, Line::iterator> places_;
    std::vector<Reservation> reservations_; // oldest first, so the granted ones lead
    std::size_t waiting_reservations_ = 0;
    std::size_t granted_bytes_ = 0;
    Cell* store_cell_ = nullptr; // see Runtime::congested_store; allocated on first use
};

/// Holds a gate for each shard, so that a slow or dead server delays only its own grains. Until the
/// store is open, there is one gate. Any thread may use it.
class StoreGates {
public:
    explicit StoreGates(Runtime& runtime)
        : runtime_(runtime), first_(runtime, *this, 0), stalled_lookups_(runtime, *this, 0),
          migrations_(runtime, *this, 0)
    {}

    /// Adds the gates of a store that has just been opened. Only the first call has an effect.
    void set_shard_count(std::size_t count);
    std::size_t shard_count() const noexcept { return count_.load(std::memory_order_acquire); }
    /// Returns the gate of a shard, which must be below `shard_count()`.
    StoreGate& operator[](std::size_t shard) noexcept
    {
        return shard == 0 ? first_ : others_[shard - 1];
    }
    /// Returns the gate for the lookups that cannot claim a row, and so are passed on or wait for
    /// a lease. They must not wait for this node's own requests, which may hang.
    StoreGate& stalled_lookups() noexcept { return stalled_lookups_; }
    /// Returns the gate at which the targets of migrations read large rows. Unlike activations,
    /// they must not wait for free memory, because their sources have given the grains up.
    StoreGate& migrations() noexcept { return migrations_; }
    /// Counts the listings of `LimitedReads`, which need all shards.
    RequestLimit& listings() noexcept { return listings_; }
    /// Counts the bytes of `reread_large_row`.
    RequestLimit& large_reads() noexcept { return large_reads_; }
    /// Returns how many bytes of rows one activity, such as the loads of grains, may read at once.
    std::size_t read_budget() const noexcept;
    /// Returns the size up to which hundreds of rows may be in memory at once.
    std::size_t small_row_bytes() const noexcept;
    /// Limits the permits of all shards together, although each shard keeps at least one.
    void limit_permits(std::int64_t count) noexcept { max_permits_.store(count); }
    /// Calls `StoreGate::close` for each gate.
    void close() noexcept;
    /// Returns whether `cell` is the `congested_cell` of a gate.
    bool is_congested_cell(Cell const& cell) noexcept;

private:
    friend StoreGate;

    void publish_congestion() noexcept;
    void report_congestion(std::size_t waiting_grains);

    Runtime& runtime_;
    StoreGate first_;
    StoreGate stalled_lookups_;
    StoreGate migrations_;
    std::deque<StoreGate> others_;
    RequestLimit listings_;
    RequestLimit large_reads_;
    std::atomic<std::size_t> count_{1};
    std::atomic<std::int64_t> max_permits_{INT64_MAX};
    Lock lock_;
    std::optional<Duration> last_congestion_; // when senders last began to pause
};

/// Returns whether a request has failed in a way that repeating it may cure.
template <class Result> bool is_transient(Result const& result)
{
    return (result.status == StoreStatus::unavailable || result.status == StoreStatus::unknown) &&
           !result.failure.is_row_specific;
}

/// The delays between the attempts of a request to the store. A broken connection costs little
/// time, and work continues within a second of the store's return.
inline constexpr RetryBackoff store_backoff(milliseconds(50), seconds(1));

/// StoreRetry paces the repetitions of one request to the store after transient failures. From the
/// first failure until it is destroyed, it counts as pending work and as part of the StoreOutage.
/// Use it only in the turns of the grain's cell.
class StoreRetry {
public:
    StoreRetry(GrainContext const& grain, StoreAccess access) : grain_(grain), access_(access) {}
    ~StoreRetry();
    StoreRetry(StoreRetry const&) = delete;
    StoreRetry& operator=(StoreRetry const&) = delete;

    /// Reports a transient failure, and wakes the cell when the next attempt is due.
    void back_off(StoreFailure const& failure);
    /// Returns true once the delay of the last `back_off` has passed.
    bool is_due() const { return pause_ && pause_->has_ended(); }

private:
    GrainContext const& grain_;
    StoreAccess const access_;
    std::size_t shard_ = 0; // known from the first failure on
    RetryBackoff backoff_ = store_backoff;
    std::optional<Countdown> pause_;
};

} // namespace janus::detail
