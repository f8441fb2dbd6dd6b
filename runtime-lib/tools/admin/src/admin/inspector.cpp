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
            [this](Peer& peer, InspectionFrame const& frame) { on_frame(peer, frame); });
    }
}

Inspection Inspector::ask(std::vector<NodeId> const& nodes, InspectionFrame const& request,
                          Duration call_timeout)
{
    Inspection calls;
    NodeId const self = node_.self();
    for (NodeId const other : nodes) {
        if (other != self) {
            node_.member->peers().call<InspectionFrame>(other, request, call_timeout,
                                                        calls[other].callback());
        }
    }
    if (std::ranges::count(nodes, self) != 0) {
        handle(request, [done = calls[self].callback()](schema::json::value const& reply) {
            done(InspectionFrame{.json = String(schema::text_of(reply))});
        });
    }
    return calls;
}

Task<std::vector<NodeReply>> replies_to(Inspection inspection, Duration timeout)
{
    Deadline const deadline = deadline_in(timeout.millis());
    std::vector<NodeReply> replies;
    for (auto const& call : inspection) {
        auto waiting = call.second.wait(deadline);
        bool const has_ended = co_await waiting;
        if (has_ended && call.second.result().is_ok()) {
            replies.push_back({call.first, call.second.result()->json.to_std()});
        }
    }
    co_return replies;
}

void Inspector::on_frame(Peer& peer, InspectionFrame const& frame)
{
    NodeId const sender = peer.context().node;
    if (!node_.membership()->is_live(sender)) {
        return; // only members may look into a node or drain it
    }
    if (frame.step == InspectionFrame::reply) {
        peer.calls().frames().on_reply(frame);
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
