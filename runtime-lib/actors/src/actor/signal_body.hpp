#pragma once
// SignalBody is the body of a cell, such as a supervisor, that handles signals itself and runs no
// coroutine.

#include <memory>

#include <janus/detail/actor/actor_body.hpp>

#include "actor/lifecycle.hpp"
#include "message/signal.hpp"

namespace janus::detail {

class SupervisorBody;

class SignalBody : public Body {
public:
    explicit SignalBody(Cell& cell) : cell_(cell) {}

    SignalBody* as_signal_body() noexcept final { return this; }
    // Returns this body if it is a supervisor, for the layer that knows that type.
    virtual SupervisorBody* as_supervisor() noexcept { return nullptr; }
    Behaviour run() final { return {}; }
    // Runs once, in the cell's first turn.
    virtual Turn begin() = 0;
    virtual Turn handle(std::unique_ptr<Signal> signal) = 0;
    // When no signal is pending, the turn calls `work` as long as `has_work` returns true.
    virtual bool has_work() noexcept = 0;
    virtual Turn work() = 0;

protected:
    Cell& cell() const noexcept { return cell_; }

private:
    Cell& cell_;
};

// Returns null if the cell has no body, or one that runs a coroutine.
inline SignalBody* signal_body_of(Cell const& cell) noexcept
{
    return cell.body != nullptr ? cell.body->as_signal_body() : nullptr;
}

} // namespace janus::detail
