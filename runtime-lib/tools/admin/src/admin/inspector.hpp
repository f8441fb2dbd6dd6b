#pragma once
// Inspector asks members about themselves over the cluster's links, and replies when another member
// asks. Every member has one, even without `--admin`. Any thread may use it.

#include <functional>
#include <map>
#include <vector>

#include "admin/inspection_frame.hpp"
#include "admin/node_reporter.hpp"
#include "task/completion.hpp"

namespace janus::detail {

class Peer;

struct NodeReply {
    NodeId node;
    std::string json;
};

/// The calls of one request, by node.
using Inspection = std::map<NodeId, Completion<Result<InspectionFrame>>>;

/// Yields the replies once all calls have ended, or those that there are after `timeout`. The time
/// is measured on the caller's node, because no call ends while the observed node is stuck.
Task<std::vector<NodeReply>> replies_to(Inspection inspection, Duration timeout);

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

} // namespace janus::detail
