#pragma once
// SimHistory keeps the most recent events of a simulated program as text, for the report of a
// failure. It leaves out the runtime's own work, such as heartbeats and the forwarding of messages.

#include <deque>
#include <string>
#include <string_view>

#include <janus/values/time_values.hpp>

#include "sim/manual_clock.hpp"
#include "sim/program_listener.hpp"

namespace janus::detail {

class SimHistory final : public ProgramListener {
public:
    explicit SimHistory(ManualClock& clock) : clock_(clock) {}

    /// Begins to record events. Their times count from this call.
    void start();
    /// Ignores all further events, so that the history ends with a failure.
    void stop() noexcept { is_recording_ = false; }
    /// Records the first line of `text` as an event.
    void add(std::string_view text);
    /// Records a line of the log, unless it repeats news of the cluster from another node.
    void add_log_line(std::string_view line);
    void on_message(Cell& receiver, Envelope const& envelope) override;
    void on_activation(GrainActivation& grain) override;
    void on_event(Cell& actor, std::string_view event, Envelope const* message) override;

    /// Returns one line for each event, oldest first.
    std::deque<std::string> const& lines() const noexcept { return lines_; }
    /// Returns a line like those of `lines` for an event at `time` on the world's clock.
    std::string line_at(Duration time, std::string_view text) const;

private:
    ManualClock& clock_;
    Duration start_;
    bool is_recording_ = false;
    std::deque<std::string> lines_;
};

} // namespace janus::detail
