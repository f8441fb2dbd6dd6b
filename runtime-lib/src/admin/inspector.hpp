#pragma once
// Inspector asks members about themselves over the cluster's links, and replies when another member
// asks. Every member has one, even without `--admin`. Any thread may use it.

#include <functional>
#include <map>

#include "admin/inspection_frame.hpp"
#include "admin/node_reporter.hpp"
#include "admin/pending.hpp"

namespace janus::detail {

struct NodeReply {
    NodeId node;
    std::string json;
};

class Inspector {
public:
    /// A member that has not replied after this time is shown as not responding. It is shorter than
    /// the second between two refreshes of the page.
    static constexpr Duration timeout = milliseconds(750);

    /// The node must not listen yet.
    explicit Inspector(ObservedNode node);

    /// Sends the request to each of the nodes. This node handles it on the calling thread, so that
    /// it can report about itself while its workers are stuck.
    Pending<NodeReply> ask(std::vector<NodeId> const& nodes, InspectionFrame request);
    ObservedNode const& node() const { return node_; }

private:
    using Respond = std::function<void(schema::json::value const&)>;

    void on_frame(NodeId sender, InspectionFrame const& frame);
    void handle(InspectionFrame const& request, Respond respond);

    ObservedNode const node_;
    RecentEvents events_;
    NodeReporter reporter_;
    Lock lock_;
    std::uint64_t last_request_ = 0;
    std::map<std::uint64_t, Pending<NodeReply>> open_; // the latest requests, by their numbers
};

} // namespace janus::detail
