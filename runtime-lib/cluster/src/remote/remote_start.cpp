#include "remote/remote_start.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/actor/cancellation.hpp>

#include "actor/condition_wait.hpp"
#include "actor/pledge.hpp"
#include "message/timer.hpp"

namespace janus::detail {

namespace {

bool is_allowed_by(NodeChoice const& choice, Member const& member, NodeId self)
{
    return member.status == Member::active &&
           (choice.kind != NodeChoice::Kind::other || member.id != self) &&
           (choice.kind != NodeChoice::Kind::named || member.name == choice.name);
}

ChosenNode choose_without_cluster(NodeChoice const& choice)
{
    constexpr char const* hint = "Start the program with --cluster, or use `node: .any`";
    if (choice.kind == NodeChoice::Kind::other) {
        return NoNode{"no_capable_node", fmt::format("there is no other node. {}", hint)};
    }
    if (choice.kind == NodeChoice::Kind::named && choice.name != "local") {
        return NoNode{"unknown_node", fmt::format("there is no node '{}'; the only node is "
                                                  "'local'. {}",
                                                  choice.name.view(), hint)};
    }
    return ThisNode{};
}

NoNode explain_no_node(MembershipView const& membership, NodeChoice const& choice,
                       ActorType const& type)
{
    std::vector<std::string_view> names;
    for (Member const& member : membership.members) {
        if (member.status == Member::active) {
            names.push_back(member.name.view());
        }
    }
    bool const is_named = choice.kind == NodeChoice::Kind::named;
    if (is_named && std::ranges::count(names, choice.name.view()) == 0) {
        return {"unknown_node",
                fmt::format("there is no node '{}'; the nodes are {}. Correct the name, or start a "
                            "node with --node {}",
                            choice.name.view(), fmt::join(names, ", "), choice.name.view())};
    }
    std::string const offers =
        type.capabilities.empty()
            ? ""
            : fmt::format(", with --offers {}", fmt::join(type.capabilities, ","));
    std::string const subject =
        is_named ? fmt::format("node '{}' cannot", choice.name.view())
                 : (choice.kind == NodeChoice::Kind::other ? "no other node can" : "no node can");
    return {"no_capable_node",
            fmt::format("{} run it. It needs a node that is not draining and whose program has "
                        "{}{}",
                        subject, type.signature, offers)};
}

// This is longer than the cluster needs to evict a dead node, so that the log names the real cause.
constexpr Duration spawn_timeout = seconds(10);

// Cancelling or stopping the caller cuts this wait short.
constexpr Waiter spawn_report_wait{
    .ready = nullptr, .cancellable = true, .waits_for = WaitsFor::others};

Address report_failed_spawn(Runtime& runtime, ActorType const& type, std::string_view reason)
{
    runtime.log().write(LogLevel::error,
                        fmt::format("cannot spawn {}: {}", shown_name(type.kind->name), reason));
    return {};
}

std::string_view spawn_failure_text(StartProgress::End end)
{
    switch (end) {
    case StartProgress::End::exited:
        return "did not get readable arguments; the log of one of the two nodes has the reason";
    case StartProgress::End::node_lost:
        return "was lost before it responded";
    case StartProgress::End::refused:
        return "is draining";
    case StartProgress::End::none:
        break;
    }
    return "has not responded in time";
}

} // namespace

ChosenNode choose_node(Runtime& runtime, NodeChoice const& choice, ActorType const& type,
                       NodeId former)
{
    ClusterMember* const own = runtime.find<ClusterMember>();
    if (is_client(runtime)) {
        return NoNode{"not_on_client", "a client cannot start actors on nodes. Leave out `node:`, "
                                       "or ask a grain to start the actor"};
    }
    if (own == nullptr) {
        return choose_without_cluster(choice);
    }
    NodeId const self = own->member_id();
    auto const membership = own->placement().membership();
    auto const chosen = [self](NodeId node) {
        return node == self ? ChosenNode(ThisNode{}) : ChosenNode(node);
    };
    String const signature(type.signature);
    std::vector<NodeId> healthy;
    std::vector<NodeId> doubtful;
    for (Member const& member : membership->members) {
        if (!is_allowed_by(choice, member, self) || !member.program.actors.contains(signature)) {
            continue;
        }
        if (member.id == former) {
            return chosen(former);
        }
        // A draining node starts actors only for itself, because it stops them before it leaves.
        if (!member.is_draining || member.id == self) {
            bool const is_healthy = !member.is_draining &&
                                    (!member.is_starting || member.id == self) &&
                                    !own->placement().overdue.contains(member.id) &&
                                    !own->placement().chooser.reach()->lagging.contains(member.id);
            (is_healthy ? healthy : doubtful).push_back(member.id);
        }
    }
    std::vector<NodeId> const& best = healthy.empty() ? doubtful : healthy;
    if (best.empty()) {
        return explain_no_node(*membership, choice, type);
    }
    // The member id keeps the nodes of a cluster from all beginning with the same host.
    return chosen(best[(self + own->count_actor_start()) % best.size()]);
}

// Implements `spawn Worker(…), node: …`, which yields a direct reference to the new actor. Only a
// refused request is repeated, because after any other failure the actor may have run.
Task<Address> spawn_remote(NodeChoice node, ActorType const& type, ActorArguments arguments)
{
    require(Pledge::actor_spawn);
    Cell& cell = current_cell();
    Runtime& runtime = *cell.runtime;
    Countdown const timeout(cell, spawn_timeout);
    for (;;) {
        ChosenNode const chosen = choose_node(runtime, node, type);
        if (std::holds_alternative<ThisNode>(chosen)) {
            co_return spawn_by_type(runtime, type, std::move(arguments));
        }
        if (auto const* const no_node = std::get_if<NoNode>(&chosen)) {
            co_return report_failed_spawn(runtime, type, no_node->reason);
        }
        NodeId const host = std::get<NodeId>(chosen);
        RemoteStart start(cell, peer_of(runtime, host), 0, type, arguments);
        ConditionWait reporting(cell, spawn_report_wait,
                                [&] { return start.is_decided() || timeout.has_ended(); });
        co_await reporting;
        StartProgress::End const end = start.progress().end;
        if (start.progress().has_started) {
            co_return start.release();
        }
        if (end == StartProgress::End::none && !timeout.has_ended()) {
            throw Cancelled();
        }
        if (end != StartProgress::End::refused || timeout.has_ended()) {
            co_return report_failed_spawn(
                runtime, type,
                fmt::format("{} {}", runtime.nodes->describe(host), spawn_failure_text(end)));
        }
        auto pausing = sleep(start_retry_delay);
        co_await pausing;
    }
}

} // namespace janus::detail
