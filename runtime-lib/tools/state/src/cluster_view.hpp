#pragma once
// How the tool reads the membership table, and sends requests to the nodes through it. These
// functions throw Problem.

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "commands.hpp"
#include "membership/membership_view.hpp"

namespace janus::tool {

/// A snapshot of the membership table.
struct ClusterView {
    explicit ClusterView(OpenStore& store) : table(store.exchange({}))
    {
        auto found = detail::MembershipView::read(table.document);
        if (!found || found->view == 0) {
            throw Problem(
                found ? "no cluster has used this store; start a program with --cluster NAME"
                      : "the membership table is damaged, or comes from another version of Janus");
        }
        membership = *std::move(found);
        std::ranges::copy_if(membership.members, std::back_inserter(living),
                             &detail::Member::is_live);
    }

    detail::Heartbeat heartbeat(detail::NodeId node) const
    {
        auto const found = std::ranges::find(table.heartbeats, node, &detail::Heartbeat::node);
        return found != table.heartbeats.end() ? *found : detail::Heartbeat();
    }
    bool is_silent(detail::NodeId node) const
    {
        return heartbeat(node).has_ended || heartbeat(node).age > 5'000;
    }
    detail::NodeReport report(detail::NodeId node) const
    {
        return detail::NodeReport::read(heartbeat(node).report);
    }
    detail::Member const& named(std::string const& name) const
    {
        if (membership.named(name) == nullptr) {
            throw Problem(
                fmt::format("there is no node '{}'; `janusc cluster nodes` lists the nodes", name));
        }
        return *membership.named(name);
    }
    /// Returns the types of the living members.
    FullNames type_names() const
    {
        FullNames known;
        for (detail::Member const& member : living) {
            for (auto const& [name, revision] : member.program.types) {
                known.insert(name.to_std());
            }
        }
        return known;
    }
    void check_type(std::string const& type) const
    {
        if (living.empty()) {
            throw Problem("no node is running");
        }
        if (FullNames const known = type_names(); !known.contains(type)) {
            throw Problem(
                fmt::format("no node hosts grains of the type '{}'; the known types are {}", type,
                            text_of(json::value_from(known))));
        }
    }

    detail::TableResult table;
    detail::MembershipView membership;
    std::vector<detail::Member> living;
};

using detail::OperatorRequest;

/// The view holds one request to move a grain or its row. This function waits until the requests
/// of other commands have ended, shows the request that `make` returns to the nodes, and withdraws
/// it after `wait` has ended. `make` may be called several times.
void with_operator_request(OpenStore& store,
                           std::function<OperatorRequest(ClusterView const&)> const& make,
                           std::function<void()> const& wait);

} // namespace janus::tool
