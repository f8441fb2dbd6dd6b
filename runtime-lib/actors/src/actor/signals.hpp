#pragma once
// Handles signals as steps of the cell's own turn. Some cells, such as supervisors and the
// runtime's services, do nothing else.

#include <memory>

#include <janus/detail/actor/actor_body.hpp>

#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

// Handles all pending signals in the order in which they were posted.
Turn handle_signals(Cell& cell);
// Applies the default handling of a signal.
Turn handle_common_signal(Cell& cell, std::unique_ptr<Signal> signal);

class SupervisorBody;

// SignalBody is the body of a cell, such as a supervisor, that handles signals itself and runs no
// coroutine.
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

// A Service is a cell of the runtime itself, which runs whenever it is woken and has work. It
// refuses all signals and lives as long as its node.
class Service : public SignalBody {
public:
    using SignalBody::cell;
    using SignalBody::SignalBody;

    Turn begin() final { return Turn::continues; }
    Turn handle(std::unique_ptr<Signal> signal) final
    {
        refuse_signal(*signal);
        return Turn::continues;
    }
};

// Creates and schedules a service. Any thread may call it.
template <class S, class... Arguments> S& start_service(Runtime& runtime, Arguments&... arguments)
{
    Cell& cell = open_cell(runtime);
    cell.owner.store(Owner::supervisor, std::memory_order_relaxed);
    auto* const made = new S(cell, arguments...);
    cell.body = made;
    runtime.ready(cell);
    return *made;
}

} // namespace janus::detail
