#pragma once
// A ProgramListener is notified of what the program's own actors and grains do in a simulated
// world. Its methods are called in the turn of the actor concerned, and must not affect the run.

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

class GrainActivation;
struct Cell;

class ProgramListener {
public:
    virtual void on_message(Cell& receiver, Envelope const& envelope) = 0;
    virtual void on_activation(GrainActivation& grain) = 0;
    /// Receives what `SimulationObserver::reports` does.
    virtual void on_event(Cell& actor, std::string_view event, Envelope const* message) = 0;
    /// Receives what `SimulationObserver::contains_panic` does.
    virtual void on_contained_panic(std::string_view) {}

protected:
    ~ProgramListener() = default;
};

} // namespace janus::detail
