#pragma once
// Attaches a SendObserver to a simulated node.

#include "message/observation/send_observer.hpp"
#include "spans/span_recorder.hpp"

namespace janus::detail {

/// Lets `observer` see the sends of the node's next turns. That requires the node to be tracing, so
/// it gets a recorder. That recorder is closed, so that HTTP messages show no sign of it.
inline void observe_sends(Runtime& node, SendObserver& observer)
{
    if (node.spans == nullptr) {
        node.spans = std::make_shared<SpanRecorder>(SpanSettings{.sampled_ratio = 0}, node.clock(),
                                                    node.random(), node.metrics);
        node.spans->close();
    }
    node.slots.set<SendObserver>(&observer);
}

} // namespace janus::detail
