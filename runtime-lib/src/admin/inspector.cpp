#include "admin/inspector.hpp"

#include "admin/grain_inspection.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"

namespace janus::detail {

Inspector::Inspector(ObservedNode node)
    : node_(node), events_(node.runtime.clock()), reporter_(node, events_)
{
    node_.runtime.recent_events.store(&events_, std::memory_order_release);
    if (node_.member != nullptr) {
        node_.member->peers().frames().add<InspectionFrame>(
            [this](Peer& peer, InspectionFrame const& frame) {
                on_frame(peer.context().node, frame);
            });
    }
}

Pending<NodeReply> Inspector::ask(std::vector<NodeId> const& nodes, InspectionFrame request)
{
    constexpr std::size_t max_open = 64; // as many as the admin port has connections
    Pending<NodeReply> const replies(nodes.size());
    {
        LockGuard const guard(lock_);
        request.request = ++last_request_;
        open_.emplace(request.request, replies);
        if (open_.size() > max_open) {
            open_.erase(open_.begin());
        }
    }
    NodeId const self = node_.self();
    for (NodeId const other : nodes) {
        if (other != self) {
            node_.member->peers().send(other, request);
        }
    }
    if (std::ranges::count(nodes, self) != 0) {
        handle(request, [replies, self](schema::json::value const& reply) {
            replies.add({self, schema::text_of(reply)});
        });
    }
    return replies;
}

void Inspector::on_frame(NodeId sender, InspectionFrame const& frame)
{
    if (!node_.membership()->is_live(sender)) {
        return; // only members may look into a node or drain it
    }
    if (frame.step == InspectionFrame::reply) {
        LockGuard const guard(lock_);
        if (auto const found = open_.find(frame.request); found != open_.end()) {
            found->second.add({sender, frame.json.to_std()});
        }
        return;
    }
    handle(frame, [this, sender, number = frame.request](schema::json::value const& reply) {
        node_.member->peers().send(sender, InspectionFrame{.step = InspectionFrame::reply,
                                                           .request = number,
                                                           .json = String(schema::text_of(reply))});
    });
}

void Inspector::handle(InspectionFrame const& request, Respond respond)
{
    StoreKey const grain{request.grain_type.to_std(), std::string(request.grain_key.view())};
    switch (request.step) {
    case InspectionFrame::report_counts:
        return respond(reporter_.counts());
    case InspectionFrame::report_everything:
        return respond(reporter_.everything());
    case InspectionFrame::show_grain:
        return show_active_grain(node_.grains, grain, std::move(respond));
    case InspectionFrame::drain:
        node_.runtime.log().write(LogLevel::warning, "admin: an operator is draining this node");
        respond(true);
        return node_.member->request_end();
    case InspectionFrame::forget_dead_letter:
        events_.dead_posts.remove({grain.type, grain.key, request.post});
        return respond(true);
    default:
        return respond(nullptr); // a request from a newer version
    }
}

} // namespace janus::detail
