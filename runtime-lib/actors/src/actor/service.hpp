#pragma once
// A Service is a cell of the runtime itself, which runs whenever it is woken and has work. It
// refuses all signals and lives as long as its node.

#include "actor/signal_body.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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
