#pragma once
// The frame with which the dashboard of one node asks another node. Every request gets one reply.

#include "peer/frames.hpp"

namespace janus::detail {

struct InspectionFrame {
    enum Step : std::uint8_t {
        reply = 1,
        report_counts,     // see NodeReporter
        report_everything, // also has the turns sampled for a few seconds
        show_grain,        // the reply is `null` unless the grain is active on the node
        drain,
        forget_dead_letter // removes a repaired post from the node's recent events
    };

    std::uint8_t step = 0;
    std::uint64_t request = 0; // the number that the asking node has assigned
    String grain_type = {};
    Bytes grain_key = {};
    std::int64_t post = 0;
    String json = {}; // in a reply

    std::uint64_t& call_number() { return request; }
    JANUS_FRAME(inspection, step, request, grain_type, grain_key, post, json)
};

} // namespace janus::detail
