#pragma once
// Observes the turns of actors: their counts, their events for the tracer, and the samples from
// which rebalancing and the dashboard learn their cost.

#include <array>
#include <atomic>
#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/observing.hpp>
#include <janus/tracing.hpp>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

// -- events and counts

void write_trace(Tracer& tracer, Cell& cell, TraceEvent::Kind kind, ExitReason const* reason,
                 std::string_view text) noexcept;

/// Reports an event of the actor to the tracer, if there is one.
inline void trace_actor(Cell& cell, TraceEvent::Kind kind, ExitReason const* reason,
                        std::string_view text = {}) noexcept
{
    if (Tracer* const tracer = cell.runtime->tracer()) [[unlikely]] {
        write_trace(*tracer, cell, kind, reason, text);
    }
}

class SimulationObserver;
struct Envelope;

// Observer counts what each actor does, and reports each message to the tracer and the simulation
// observer. It exists only on request, and otherwise costs one null check per message. Any thread
// may use it.
class Observer {
public:
    explicit Observer(SimulationObserver* sim_observer) : sim_observer_(sim_observer) {}

    // Called in the actor's turn when it takes a message.
    void takes(Cell& cell, Envelope& envelope) noexcept;
    // Called when a message is dropped unhandled.
    void drops(Envelope const& envelope) noexcept;
    // Discards the counts of an actor that is gone.
    void forget(Cell const& cell) noexcept;

    // Returns nothing if the actor has taken no message, or is gone.
    std::optional<ActorCounts> counts_of(Pid actor) const;

private:
    friend class MeasuredTurn;
    static constexpr std::uint32_t sampled = 16; // one turn in this many is timed

    struct Shard {
        mutable Lock lock;
        std::unordered_map<std::uint32_t, ActorCounts> counts; // by Pid
    };
    Shard& shard_of(std::uint32_t number) { return shards_[number % shards_.size()]; }
    Shard const& shard_of(std::uint32_t number) const { return shards_[number % shards_.size()]; }

    SimulationObserver* const sim_observer_; // null outside simulations
    std::array<Shard, 16> shards_;
    std::atomic<std::uint32_t> turns_{0};
};

// Spans one turn, and measures the duration of one in every `Observer::sampled` turns.
class MeasuredTurn {
public:
    MeasuredTurn(Observer& observer, Cell const& cell) noexcept;
    MeasuredTurn(MeasuredTurn const&) = delete;
    MeasuredTurn& operator=(MeasuredTurn const&) = delete;
    ~MeasuredTurn();

private:
    Observer& observer_;
    Runtime* const runtime_; // null if this turn is not measured
    std::uint32_t const number_;
    std::int64_t begun_ = 0;
};

// Makes `observer`, which may be null, the observer of this thread while the object exists.
class Observing {
public:
    explicit Observing(Observer* observer) noexcept
        : outer_(std::exchange(this_thread().observer, observer))
    {}
    Observing(Observing const&) = delete;
    Observing& operator=(Observing const&) = delete;
    ~Observing() { this_thread().observer = outer_; }

private:
    Observer* const outer_;
};

struct GrainType;

// -- samples of turns

/// The sender or the receiver of a message: either one grain, or anything else on one node.
struct MessageParty {
    std::uint32_t grain = 0; // the generation that identifies the grain on this node, or 0
    NodeId node = 0;         // 0 for a grain and for this node

    friend auto operator<=>(MessageParty, MessageParty) = default;
};

// A TurnSample records what one turn has cost and to whom it has sent, for rebalancing and the
// dashboard. The layers that take part in the turn fill it in through `sampled_turn`, on the turn's
// own thread.
struct TurnSample {
    /// Records a message that a grain has sent, or that a peer has delivered.
    void add_receiver(Address receiver);

    Address actor;
    std::uint32_t weight = 1;      // the number of turns that this one stands for
    std::uint32_t load_factor = 1; // see SimExecutor::load_factor
    Duration cpu_time;
    std::vector<MessageParty> receivers; // one for each message

    // -- In the turn of a grain that this node hosts
    std::uint32_t messages_taken = 0;
    GrainType const* type = nullptr; // null unless the turn has reached the end of a message
    bool is_movable = false;

    // -- In the turn of a peer, or of a cell that forwards a grain's messages
    NodeId other_node = 0;
    std::uint32_t remote_messages = 0; // the messages that a peer has sent or received
};

/// Collects the samples of one node until they are evaluated. It is thread-safe.
class TurnSamples {
public:
    /// Drops the sample if too many are waiting.
    void add(TurnSample sample);
    std::vector<TurnSample> take();

    /// The dashboard's samples are taken only until a time of the runtime's clock, so that sampling
    /// ends by itself when the page is closed.
    void want_until(Duration time) noexcept
    {
        wanted_until_.store(time, std::memory_order_relaxed);
    }
    bool is_wanted_at(Duration time) const noexcept
    {
        return time < wanted_until_.load(std::memory_order_relaxed);
    }
    /// Without details, few samples are taken, which show only the load of the whole node.
    void want_details(bool are_wanted) noexcept { wants_details_.store(are_wanted); }
    bool wants_details() const noexcept { return wants_details_.load(); }

private:
    std::atomic<Duration> wanted_until_{Duration()};
    Lock lock_;
    std::atomic<bool> wants_details_{true};
    std::vector<TurnSample> samples_;
};

/// The sample of the turn that runs on this thread, or null if that turn is not sampled. Do not use
/// it in a coroutine, which may resume on another thread.
extern thread_local constinit TurnSample* sampled_turn;

} // namespace janus::detail
