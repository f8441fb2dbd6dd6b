#include "message/observation/observer.hpp"

#include <string>
#include <utility>

#include <janus/detail/message/envelope.hpp>

#include "message/dead_letter.hpp"
#include "message/observation/actor_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

void Observer::takes(Cell& cell, Envelope& envelope) noexcept
{
    if (sim_observer_ != nullptr) {
        sim_observer_->takes(cell, envelope);
    }
    if (cell.runtime->observer() == this) { // the simulator's own observer keeps no counts
        std::uint32_t const number = cell.number.load(std::memory_order_relaxed);
        Shard& shard = shard_of(number);
        LockGuard guard(shard.lock);
        ++shard.counts[number].messages;
    }
    if (Tracer* const tracer = cell.runtime->tracer()) {
        PayloadOperations const& payload = *envelope.operations;
        std::string const text =
            message_text(payload.type_name, payload.case_name(envelope.payload()));
        write_trace(*tracer, cell, TraceEvent::Kind::message, nullptr, text);
    }
}

void Observer::drops(Envelope const& envelope) noexcept
{
    if (sim_observer_ != nullptr) {
        sim_observer_->drops(envelope);
    }
}

// Copy what the destructor needs, because the cell may belong to another actor after the turn.
MeasuredTurn::MeasuredTurn(Observer& observer, Cell const& cell) noexcept
    : observer_(observer),
      runtime_(observer.turns_.fetch_add(1, std::memory_order_relaxed) % Observer::sampled == 0
                   ? cell.runtime
                   : nullptr),
      number_(cell.number.load(std::memory_order_relaxed))
{
    if (runtime_ != nullptr) {
        begun_ = runtime_->elapsed_nanoseconds();
    }
}

MeasuredTurn::~MeasuredTurn()
{
    if (runtime_ == nullptr) {
        return;
    }
    std::int64_t const taken = runtime_->elapsed_nanoseconds() - begun_;
    Observer::Shard& shard = observer_.shard_of(number_);
    LockGuard guard(shard.lock);
    auto const found = shard.counts.find(number_);
    if (found != shard.counts.end()) {
        found->second.busy = found->second.busy + nanoseconds(taken * Observer::sampled);
    }
}

void Observer::forget(Cell const& cell) noexcept
{
    std::uint32_t const number = cell.number.load(std::memory_order_relaxed);
    Shard& shard = shard_of(number);
    LockGuard guard(shard.lock);
    shard.counts.erase(number);
}

std::optional<ActorCounts> Observer::counts_of(Pid actor) const
{
    Shard const& shard = shard_of(actor.number);
    LockGuard guard(shard.lock);
    auto const found = shard.counts.find(actor.number);
    return found == shard.counts.end() ? std::nullopt : std::optional(found->second);
}

Observing::Observing(Observer* observer) noexcept
    : outer_(std::exchange(this_thread().observer, observer))
{}

Observing::~Observing()
{
    this_thread().observer = outer_;
}

} // namespace janus::detail
