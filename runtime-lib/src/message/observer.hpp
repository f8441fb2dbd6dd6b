#pragma once
// Observer: counts what each actor does and shows each message to tracer and witness. A system has
// one only if somebody asked for that; without one a message costs a test of a pointer. Any thread.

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

    // Within the actor's turn: it takes this message.
    void takes(Cell& cell, Envelope& envelope) noexcept;
    // Nobody will take it.
    void drops(Envelope const& envelope) noexcept;
    // The actor is gone.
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

    SimulationObserver* const sim_observer_; // mostly null
    std::array<Shard, 16> shards_;
    std::atomic<std::uint32_t> turns_{0};
};

// Around a turn of the cell: of one in `Observer::sampled` it measures how long it takes.
class MeasuredTurn {
public:
    MeasuredTurn(Observer& observer, Cell const& cell) noexcept;
    MeasuredTurn(MeasuredTurn const&) = delete;
    MeasuredTurn& operator=(MeasuredTurn const&) = delete;
    ~MeasuredTurn();

private:
    Observer& observer_;
    Runtime* const runtime_; // null: this one is not measured
    std::uint32_t const number_;
    std::int64_t begun_ = 0;
};

// This thread runs actors of a runtime that may have an observer, as long as this lives.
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
