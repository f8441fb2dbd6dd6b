#include "admin/cluster_report.hpp"

#include <fmt/format.h>

#include "admin/grain_json.hpp"

namespace janus::detail {

namespace {

namespace json = schema::json;

json::object member_json(Member const& member, AccessLevel level)
{
    // The id is a string, because JavaScript's numbers have only 53 bits.
    json::object described{{"id", fmt::format("{:x}", member.id)},
                           {"name", member.name.view()},
                           {"zone", member.zone.view()},
                           {"status", member.status_text()}};
    if (level == AccessLevel::everything) {
        described["address"] = member.address.view();
    }
    if (!member.is_live()) {
        described["reason"] = member.reason_text();
        described["ended_at_ms"] = member.ended_at;
    }
    return described;
}

// `key` lists the types of the key's parts, and is absent if the program has no schema.
json::array grain_types_json(GrainHost const& host)
{
    json::array types;
    for (GrainType const* const type : host.types()) {
        json::object described{{"name", type->name}};
        schema::Schema const known = schema_in_program(*type);
        if (!known.facts.is_null()) {
            Layout const key = known.key();
            json::array& parts = described["key"].emplace_array();
            for (schema::Member const& part : LayoutType(key).members()) {
                parts.emplace_back(LayoutType(key, part.type).name());
            }
        }
        if (type->exposed != nullptr) {
            json::array& indexes = described["indexes"].emplace_array();
            for (ViewColumn const& column : type->exposed->view.columns) {
                if (column.role == ColumnRole::indexed) {
                    indexes.emplace_back(column.name);
                }
            }
        }
        types.push_back(std::move(described));
    }
    return types;
}

} // namespace

ClusterReport::ClusterReport(Inspector& inspector, std::string program)
    : inspector_(inspector), program_(std::move(program)),
      grain_types_(grain_types_json(inspector.node().grains))
{}

Inspection ClusterReport::recent_round(AccessLevel level)
{
    constexpr Duration max_shared_age = milliseconds(250);
    ObservedNode const& node = inspector_.node();
    Duration const now = milliseconds(node.runtime.elapsed_milliseconds());
    if (!rounds_.contains(level) || now - rounds_.at(level).begun_at > max_shared_age) {
        InspectionFrame const request{.step = level == AccessLevel::everything
                                                  ? InspectionFrame::report_everything
                                                  : InspectionFrame::report_counts};
        rounds_.insert_or_assign(level, Round{now, inspector_.ask(node.live_members(), request)});
    }
    return rounds_.at(level).replies;
}

Task<json::value> ClusterReport::gather(AccessLevel level)
{
    Inspection const round = recent_round(level);
    auto waiting = replies_to(round, Inspector::timeout);
    std::vector<NodeReply> const replies = co_await waiting;
    co_return describe(replies, level);
}

json::value ClusterReport::describe(std::vector<NodeReply> const& replies, AccessLevel level) const
{
    ObservedNode const& node = inspector_.node();
    auto const view = node.membership();
    json::array nodes;
    for (Member const& member : view->members) {
        json::object described = member_json(member, level);
        auto const reply = std::ranges::find(replies, member.id, &NodeReply::node);
        described["report"] =
            member.is_live() && reply != replies.end() ? schema::parse(reply->json) : nullptr;
        nodes.push_back(std::move(described));
    }
    return {{"program", program_},
            {"cluster", node.member != nullptr ? json::value(view->settings.name.view()) : nullptr},
            {"served_by", node.name_of(node.self())},
            {"is_client", node.client != nullptr},
            {"now_ms", nanoseconds(node.runtime.clock().wall_nanoseconds()).millis()},
            {"has_token", level == AccessLevel::everything},
            {"grain_types", grain_types_},
            {"nodes", std::move(nodes)}};
}

} // namespace janus::detail
