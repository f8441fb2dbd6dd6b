#pragma once
// Observer counts what each actor does, and reports each message to the tracer and the simulation
// observer. It exists only on request, and otherwise costs one null check per message. Any thread
// may use it.

#include <array>
#include <atomic>
#include <cstdint>
#include <optional>
#include <unordered_map>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/observing.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class SimulationObserver;
struct Envelope;

class Observer {
public:
    explicit Observer(SimulationObserver* sim_observer) : sim_observer_(sim_observer) {}

    // Called in the actor's turn when it takes a message.
    void takes(Cell& cell, Envelope& envelope) noexcept;
    // Called when a message is dropped unhandled.
    void drops(Envelope const& envelope) noexcept;
    // Discards the counts of an actor that is gone.
    void forget(Cell const& cell) noexcept;

    std::optional<ActorCounts> counts_of(Pid actor) const;

private:
    friend class MeasuredTurn;
    static constexpr std::uint32_t sampled = 16;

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
    explicit Observing(Observer* observer) noexcept;
    Observing(Observing const&) = delete;
    Observing& operator=(Observing const&) = delete;
    ~Observing();

private:
    Observer* const outer_;
};

} // namespace janus::detail
