#pragma once
// Service: a cell of the runtime's own, which works whenever it has been woken and has work. Nobody
// signals or stops it; it lasts as long as its node.

#include "actor/signal_body.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class Service : public SignalBody {
public:
    using SignalBody::cell;
    using SignalBody::SignalBody;

    Turn begin() final { return Turn::goes_on; }
    Turn handle(std::unique_ptr<Signal> signal) final
    {
        refuse_signal(*signal);
        return Turn::goes_on;
    }
};

// Any thread.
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
