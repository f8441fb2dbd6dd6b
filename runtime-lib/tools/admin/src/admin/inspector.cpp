// Sends the dashboard's requests to other members, and uses them to describe one grain from the
// memory of its host, or else from the store.
#include "admin/inspector.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>

#include "activation/incarnation.hpp"
#include "admin/grain_json.hpp"
#include "admin/state_json.hpp"
#include "admin/stored_grains.hpp"
#include "delivery/stored_posts.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/signal.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"
#include "schema/state_types.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail {

// -- requests between members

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

namespace {

namespace json = schema::json;

// -- inspecting a grain

// A larger state would delay the grain's node and the browser noticeably.
constexpr std::size_t max_shown_state_bytes = 256 * 1024;

// Adds `state` to the description, or else a `note` that says why it cannot be shown.
void add_state(json::object& described, GrainHost const& host, GrainType const& type,
               std::string_view bytes, std::string_view layout = {})
try {
    if (bytes.size() > max_shown_state_bytes) {
        json::object no_fields;
        described["workflow"] = extract_workflow_json(bytes, {}, no_fields);
        described["note"] = fmt::format("The state has {} bytes, which is too much to show here. "
                                        "`janusc state get` prints it.",
                                        bytes.size());
        return;
    }
    schema::Schema known{schema_in_program(type).facts, lookup_in_program(host)};
    remove_conflicting_fields(known, layout);
    json::value state = schema::json_of_record(known.state(), bytes, known.lookup);
    for (char const* const hidden :
         {"@posts", "@replies", "@reminders", "@schedules", "@delays", "@viewers"}) {
        state.as_object().erase(fmt::format("#{}", field_tag(hidden)));
    }
    described["workflow"] = extract_workflow_json(bytes, known.state(), state.as_object());
    described["state"] = std::move(state);
} catch (std::exception const&) {
    described["note"] = "The state does not fit the schema that this program has for its type.";
}

void add_posts(json::object& described, GrainHost const& host, StoreKey const& grain,
               StoredPosts const& posts)
{
    described["outbox"] = posts.outbox.len();
    described["pending_posts"] = pending_posts_json(host, grain, posts, max_shown_posts);
    described["dead_letters"] = dead_letters_json(host, grain, posts);
}

// A grain that has only yielded its turn may be in the middle of changing a value.
json::value describe_activation(Cell& cell, StoreKey const& grain)
{
    GrainActivation& activation = activation_of(cell);
    if (!activation.is_active()) {
        return nullptr;
    }
    json::object described{{"mailbox", messages_of(level_seen_from_outside(cell))}};
    if (activation.type().persist == Persist::never || activation.phase() != Phase::running ||
        cell.waiter == nullptr || cell.waiter->yields) {
        return described;
    }
    GrainState const& state = activation.incarnation().state();
    StateWriter writer;
    state.object->encode(writer);
    if (auto const* const workflow = state.hidden.find<WorkflowField>()) {
        workflow->write(writer);
    }
    described["source"] = "memory";
    add_state(described, activation.host(), activation.type(), writer.take());
    if (auto const* const posts = state.hidden.find<PostState>()) {
        add_posts(described, activation.host(), grain, posts->stored());
    }
    return described;
}

void add_row(json::object& described, GrainHost const& host, FoundRow const& found)
{
    if (found.is_damaged) {
        described["note"] = "The stored row is damaged; see `janusc state verify`.";
        return;
    }
    add_posts(described, host, found.key, found.posts());
    if (!found.row.has_fields()) {
        described["note"] = "Nothing is stored under this key.";
        return;
    }
    described["source"] = "store";
    described["stored_at_ms"] = found.row.stored_at.millis();
    add_state(described, host, *find_grain_type(host, found.key.type), found.row.bytes,
              found.row.layout);
}

} // namespace

void show_active_grain(GrainHost& host, StoreKey const& grain,
                       std::function<void(json::value const&)> respond)
{
    GrainType const* const type = find_grain_type(host, grain.type);
    if (type == nullptr || type->key_text(grain.key).empty() || host.is_stopping()) {
        return respond(nullptr);
    }
    post_call(host.find(*type, grain.key),
              make_call([grain, done = std::move(respond)](Cell& cell) {
                  done(describe_activation(cell, grain));
              }));
}

Task<json::value> inspect_grain(Inspector& inspector, StoreKey grain)
{
    ObservedNode const& node = inspector.node();
    Inspection const asked =
        inspector.ask(node.live_members(), {.step = InspectionFrame::show_grain,
                                            .grain_type = String(grain.type),
                                            .grain_key = Bytes(std::string_view(grain.key))});
    auto waiting = replies_to(asked, Inspector::timeout);
    std::vector<NodeReply> const replies = co_await waiting;
    json::object described;
    for (NodeReply const& reply : replies) {
        if (json::value const active = schema::parse(reply.json); active.is_object()) {
            described = active.as_object();
            described["node"] = node.name_of(reply.node);
        }
    }
    described["grain"] = grain_json(node.grains, grain);
    described["tables"] = table_names(*find_grain_type(node.grains, grain.type));
    described["all_nodes_replied"] = replies.size() >= node.live_members().size();
    if (find_grain_type(node.grains, grain.type)->persist == Persist::never) {
        described["note"] = "Grains of this type store no fields, so there is no state to show.";
    } else if (!described.contains("source")) {
        auto reading =
            visit_stored_rows(node.grains, std::vector<StoreKey>(1, grain),
                              [&](FoundRow& row) { add_row(described, node.grains, row); });
        co_await reading;
    }
    co_return json::value(std::move(described));
}

} // namespace janus::detail
