// Implements `spawn Worker(…), node: …`, which yields a direct reference to the new actor.

#include <fmt/format.h>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/remote.hpp>

#include "actor/condition_wait.hpp"
#include "actor/pledge.hpp"
#include "message/countdown.hpp"
#include "remote/node_chooser.hpp"
#include "remote/remote_start.hpp"

namespace janus::detail {

namespace {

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

// Only a refused request is repeated, because after any other failure the actor may have run.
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
