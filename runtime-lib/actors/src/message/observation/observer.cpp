// Counts the messages and the running time of actors, reports their events to the tracer, and
// collects the samples of turns. It also formats a TraceEvent as a line.

#include "message/observation/observer.hpp"

#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/body.hpp>
#include <janus/detail/message/envelope.hpp>

#include "message/dead_letter.hpp"
#include "message/observation/simulation_observer.hpp"

namespace janus::detail {

void write_trace(Tracer& tracer, Cell& cell, TraceEvent::Kind kind, ExitReason const* reason,
                 std::string_view text) noexcept
{
    TraceEvent event;
    event.kind = kind;
    event.elapsed = milliseconds(cell.runtime->elapsed_milliseconds());
    event.actor = pid_of(address_of(cell));
    event.name = cell.body == nullptr ? std::string_view() : cell.body->name();
    event.reason = reason;
    event.text = text;
    tracer.event(event);
}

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

// -- samples of turns

thread_local constinit TurnSample* sampled_turn = nullptr;

void TurnSample::add_receiver(Address receiver)
{
    // This bounds the memory of a sample. Grains with more receivers cannot migrate with them.
    constexpr std::size_t max_receivers = 4'096;
    if (receivers.size() == max_receivers) {
        return;
    }
    if (is_elsewhere(receiver)) {
        receivers.push_back({.node = receiver.cell->runtime->nodes->home_of(receiver)});
    } else {
        receivers.push_back({.grain = receiver.is_grain() ? receiver.generation : 0});
    }
}

void TurnSamples::add(TurnSample sample)
{
    // Real workers need several seconds for this many, but a simulation samples every turn.
    constexpr std::size_t max_waiting = 65'536;
    LockGuard const guard(lock_);
    if (samples_.size() < max_waiting) {
        samples_.push_back(std::move(sample));
    }
}

std::vector<TurnSample> TurnSamples::take()
{
    LockGuard const guard(lock_);
    return std::exchange(samples_, {});
}

} // namespace janus::detail

// -- events as text

std::string janus::to_line(TraceEvent const& event)
{
    // The order is that of `TraceEvent::Kind`.
    static constexpr std::array<std::string_view, 15> kinds{"begins",
                                                            "has started its children",
                                                            "starts",
                                                            "has started",
                                                            "stops",
                                                            "kills",
                                                            "saw the exit of",
                                                            "will restart",
                                                            "was told to stop",
                                                            "was told to end",
                                                            "gives up",
                                                            "has ended",
                                                            "takes",
                                                            "crashed",
                                                            "ended"};
    std::string line =
        fmt::format("{:9.3f} s  {} <{}> {}", static_cast<double>(event.elapsed.millis()) / 1'000.0,
                    detail::shown_name(event.name), event.actor.number,
                    kinds[static_cast<std::size_t>(event.kind)]);
    if (!event.id.empty()) {
        line += fmt::format(" {} <{}>", event.id, event.child.number);
    }
    if (event.kind == TraceEvent::Kind::restart_planned) {
        line += fmt::format(" after {} ms, {} in a row", event.restart_delay.millis(), event.row);
    }
    if (event.reason != nullptr) {
        line += ": " + event.reason->to_text().to_std();
    }
    if (!event.text.empty()) {
        line += fmt::format(" {}", event.text);
    }
    return line;
}
