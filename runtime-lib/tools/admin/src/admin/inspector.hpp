#pragma once
// The requests with which the dashboard of one member inspects the other members and their grains.

#include <functional>
#include <map>
#include <vector>

#include <janus/store.hpp>
#include <janus/task.hpp>

#include "admin/node_reporter.hpp"
#include "peer/frames.hpp"
#include "schema/schema.hpp"
#include "task/until.hpp"

namespace janus::detail {

// The frame with which the dashboard of one node asks another node. Every request gets one reply.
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

class Peer;

/// The JSON text with which one member has replied.
struct NodeReply {
    NodeId node;
    std::string json;
};

/// The calls of one request, by node.
using Inspection = std::map<NodeId, Completion<Result<InspectionFrame>>>;

/// Yields the replies once all calls have ended, or after `timeout` the replies that have arrived.
/// The time is measured on the caller's node, because no call ends while the observed node is
/// stuck.
Task<std::vector<NodeReply>> replies_to(Inspection inspection, Duration timeout);

// Inspector asks members about themselves over the cluster's links, and replies when another member
// asks. Every member has one, even without `--admin`. Any thread may use it.
class Inspector {
public:
    /// A member that has not replied after this time is shown as not responding. It is shorter than
    /// the second between two refreshes of the page.
    static constexpr Duration timeout = milliseconds(750);

    /// The node must not listen yet.
    explicit Inspector(ObservedNode node);

    /// Sends the request to each of the nodes. This node handles it on the calling thread, so that
    /// it can report about itself while its workers are stuck.
    Inspection ask(std::vector<NodeId> const& nodes, InspectionFrame const& request,
                   Duration call_timeout = timeout);
    ObservedNode const& node() const { return node_; }

private:
    using Respond = std::function<void(schema::json::value const&)>;

    void on_frame(Peer& peer, InspectionFrame const& frame);
    void handle(InspectionFrame const& request, Respond respond);

    ObservedNode const node_;
    RecentEvents events_;
    NodeReporter reporter_;
};

class GrainHost;

/// Calls `respond` in the grain's turn, with a description if the grain is active on this node and
/// otherwise with `null`. It does not wait for the messages in the mailbox.
void show_active_grain(GrainHost& host, StoreKey const& grain,
                       std::function<void(schema::json::value const&)> respond);

/// Yields the response to `GET /api/grain`, without activating the grain. The state comes from the
/// memory of the node on which the grain is active, and otherwise from the store. The program must
/// have the grain's type. Throws ApiError and StoreError.
Task<schema::json::value> inspect_grain(Inspector& inspector, StoreKey grain);

} // namespace janus::detail
