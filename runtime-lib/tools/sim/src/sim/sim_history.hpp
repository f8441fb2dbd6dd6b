#pragma once
// Observes what the program's own actors and grains do in a simulated world, and records it as text
// for the report of a failure.

#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include <janus/detail/message/envelope.hpp>
#include <janus/values/time_values.hpp>

#include "message/observation/simulation_observer.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

class GrainActivation;

struct WireType;

/// A ProgramListener is notified of what the program's own actors and grains do in a simulated
/// world. Its methods are called in the turn of the actor concerned, and must not affect the run.
class ProgramListener {
public:
    virtual void on_message(Cell& /*receiver*/, Envelope const&) {}
    virtual void on_activation(GrainActivation&) {}
    /// Receives what `SimulationObserver::reports` does.
    virtual void on_event(Cell& /*actor*/, std::string_view /*event*/, Envelope const*) {}
    /// Receives what `SimulationObserver::contains_panic` does.
    virtual void on_contained_panic(std::string_view) {}

protected:
    ~ProgramListener() = default;
};

/// Returns null unless the cell belongs to a grain.
GrainActivation* grain_of(Cell* cell);

/// Lets `observer` see the sends of the node's next turns. That requires the node to be tracing, so
/// it gets a recorder. That recorder is closed, so that HTTP messages show no sign of it.
void observe_sends(Runtime& node, SendObserver& observer);

/// Returns a text such as `WalletMsg.Deposit { id: "a", amount: 10 }`. A long text is cut short,
/// and a message that has no wire description is shown without its fields. Call it in a turn.
/// It works from that description, so that programs contain no extra code for these reports.
std::string describe_message(Envelope const& envelope);
/// Works like `describe_message` for any value.
std::string describe_value(void const* value, WireType const& type);

/// SimHistory keeps the events of a simulated program as text, for the report of a failure. It
/// leaves out the runtime's own work, such as heartbeats and the forwarding of messages.
class SimHistory final : public ProgramListener {
public:
    /// `selection` is the value of `--events`. If it is empty, only the most recent events are
    /// kept. Otherwise it is `all`, a type such as `Order`, or one grain or actor such as
    /// `Order(1)`.
    SimHistory(ManualClock& clock, std::string selection)
        : clock_(clock), selection_(std::move(selection))
    {}

    /// Begins to record events. Their times count from this call.
    void start();
    /// Ignores all further events, so that the history ends with a failure.
    void stop() noexcept { is_recording_ = false; }
    /// Records the first line of `text` as an event, unless a grain or actor is selected that this
    /// line does not mention.
    void add(std::string_view text);
    /// Records a line of the log, unless it repeats news of the cluster from another node.
    void add_log_line(std::string_view line);
    void on_message(Cell& receiver, Envelope const& envelope) override;
    void on_activation(GrainActivation& grain) override;
    void on_event(Cell& actor, std::string_view event, Envelope const* message) override;

    /// Returns a heading and one line for each event, oldest first. The result is empty if there is
    /// neither an event nor a selection.
    std::string report() const;
    /// Returns a line like those of `report` for an event at `time` on the world's clock.
    std::string line_at(Duration time, std::string_view text) const;

private:
    bool selects_everything() const { return selection_.empty() || selection_ == "all"; }
    void add_event_of(Cell& actor, std::string_view event);

    ManualClock& clock_;
    std::string const selection_;
    Duration start_;
    bool is_recording_ = false;
    std::deque<std::string> lines_;
    std::size_t dropped_lines_ = 0;
};

} // namespace janus::detail
