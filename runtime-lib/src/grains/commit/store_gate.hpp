#pragma once
// StoreGate limits how many lookups and activations use the store at once. The others wait in line
// here, where they can still be cancelled, and where they do not delay commits. While sends have
// put too much work into the line, the gate also pauses the actors that send to inactive grains.
// Any thread may use it, but each permit belongs to the turns of one grain.

#include <atomic>
#include <list>
#include <optional>
#include <unordered_map>

#include "commit/grain_context.hpp"
#include "store/store_load.hpp"
#include "store/store_permit.hpp"

namespace janus::detail {

class StoreGate {
public:
    /// Asks are refused and senders pause while this many grains wait, which bounds their memory.
    static constexpr std::size_t max_waiting_grains = 50'000;

    /// Describes what an ask needs from the store.
    struct Need {
        std::uint64_t requests = 1; ///< one after the other
        bool joins_line = false;    ///< the grain must first get a permit
    };

    /// Says why a grain needs the store.
    enum class Reason : std::uint8_t {
        ask,
        send,        ///< or a reminder, or anything else that admission control cannot refuse
        subscription ///< another node has begun the work, so the grain passes the others in line
    };

    explicit StoreGate(Runtime& runtime) : runtime_(runtime), load_(runtime) {}

    StoreLoad& load() noexcept { return load_; }

    /// Returns true once the permit is held. Otherwise the grain is in line, and `cell` is woken
    /// when it should ask again.
    bool try_acquire(StorePermit& permit, Cell& cell, Reason reason);
    /// Returns the permit or leaves the line. The permit may be in any state.
    void release(StorePermit& permit) noexcept;
    /// Empties the line without waking a grain. Call it before the grains are destroyed.
    void close() noexcept;

    /// Returns false if `admit` is certain to admit every ask. It takes no lock.
    bool is_busy() const noexcept { return load_.has_backlog() || waiting_count() != 0; }
    std::size_t waiting_count() const noexcept
    {
        return waiting_count_.load(std::memory_order_relaxed);
    }
    /// Returns whether the store can serve the ask in time. A refusal is reported, but the caller
    /// must fail the ask.
    bool admit(GrainContext const& grain, ReplySlot const& request, Need need);

private:
    struct Waiting {
        StorePermit const* permit;
        Cell* cell;
        Duration since;
        bool is_urgent;
        bool is_for_send;
    };
    using Line = std::list<Waiting>;

    Duration now() const noexcept;
    std::size_t max_holders() const noexcept;
    StoreLoad::Need behind_line(std::uint64_t requests, Duration time) const noexcept;
    void leave_line(Line::iterator place) noexcept;
    void update_congestion();
    void report_congestion();

    Runtime& runtime_;
    StoreLoad load_;
    std::atomic<std::size_t> waiting_count_{0};

    Lock lock_;
    std::size_t holders_ = 0;
    std::size_t waiting_sends_ = 0; // the grains in line that have joined it for a send
    Line line_;
    Line urgent_line_;
    std::unordered_map<StorePermit const*, Line::iterator> places_;
    Cell* store_cell_ = nullptr; // see Runtime::congested_store; allocated on first use
    std::optional<Duration> last_congestion_; // when senders last began to pause
};

} // namespace janus::detail
