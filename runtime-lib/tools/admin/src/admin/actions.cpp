#include "admin/actions.hpp"

#include <fmt/format.h>

#include <janus/actor_ref.hpp>
#include <janus/cluster.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/workflow.hpp>

#include "admin/api_request.hpp"
#include "posts/dead_letter_command.hpp"
#include "task/completion.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

namespace {

constexpr Duration action_timeout = seconds(10);

// The name of the error with which an action has failed, or an empty string.
using ActionOutcome = Completion<std::string>;
using ReportOutcome = std::function<void(std::string)>;

NodeId member_named(ObservedNode const& node, std::string const& name)
{
    if (node.member == nullptr) {
        throw ApiError(ApiError::conflict, "this program runs without --cluster");
    }
    auto const view = node.membership();
    Member const* const found = view->named(name);
    if (found == nullptr) {
        throw ApiError(ApiError::not_found, fmt::format("there is no node '{}'", name));
    }
    return found->id;
}

Address address_for_action(ObservedNode const& node, StoreKey const& grain)
{
    if (node.runtime.is_stopping()) {
        throw ApiError(ApiError::unavailable, "this node is stopping; use another one");
    }
    return node.grains.find(*find_grain_type(node.grains, grain.type), grain.key);
}

// These two run as actors of the observed node, because only those can call its grains.
Behaviour run_migration(Address grain, String node, ReportOutcome report)
{
    auto migrating = migrate(grain, node);
    Result<void, Error> const result = co_await migrating;
    report(result.is_ok() ? "" : result.error().name().to_std());
}

template <class Command> Behaviour run_repair(Address target, Command command, ReportOutcome report)
{
    ActorRef<Command> const grain(target);
    auto asking = grain.ask(std::move(command), action_timeout);
    Result<bool> const found = co_await asking;
    report(found.is_error() ? found.error().name().to_std() : *found ? "" : "not_found");
}

Task<std::string> await_outcome(ActionOutcome outcome)
{
    auto waiting = outcome.wait(deadline_in(action_timeout.millis()));
    if (bool const is_done = co_await waiting; !is_done) {
        throw ApiError(ApiError::unavailable,
                       "the grain has not replied in time; the action may still take effect");
    }
    co_return outcome.result();
}

} // namespace

Task<> drain_member(Inspector& inspector, std::string node)
{
    std::vector<NodeId> const target(1, member_named(inspector.node(), node));
    Inspection const asked =
        inspector.ask(target, {.step = InspectionFrame::drain}, action_timeout);
    auto waiting = replies_to(asked, action_timeout);
    std::vector<NodeReply> const replies = co_await waiting;
    if (replies.empty()) {
        throw ApiError(ApiError::unavailable,
                       fmt::format("node '{}' has not replied, but may still drain; if it is dead, "
                                   "see `janusc cluster evict`",
                                   node));
    }
}

Task<> migrate_to_member(Inspector& inspector, StoreKey grain, std::string node)
{
    ObservedNode const& here = inspector.node();
    member_named(here, node);
    ActionOutcome const outcome;
    start_function(here.runtime,
                   run_migration(address_for_action(here, grain), String(node), outcome.callback()),
                   true);
    auto waiting = await_outcome(outcome);
    std::string const error = co_await waiting;
    if (error == "not_capable") {
        throw ApiError(ApiError::conflict,
                       fmt::format("node '{}' cannot host this type of grain", node));
    }
    if (!error.empty()) {
        throw ApiError(ApiError::conflict,
                       fmt::format("the grain was not migrated, because it is busy, or because "
                                   "node '{}' is joining or draining",
                                   node));
    }
}

Task<> repair_dead_letter(Inspector& inspector, StoreKey sender, std::int64_t number, Repair repair)
{
    ObservedNode const& here = inspector.node();
    ActionOutcome const outcome;
    if (find_grain_type(here.grains, sender.type)->persist != Persist::turn) {
        throw ApiError(ApiError::not_found, "grains of this type cannot have dead letters");
    }
    start_function(here.runtime,
                   run_repair(address_for_action(here, sender),
                              DeadLetterCommand{.number = PostNumber{number},
                                                .retries = repair == Repair::retry},
                              outcome.callback()),
                   true);
    auto waiting = await_outcome(outcome);
    std::string const error = co_await waiting;
    if (!error.empty() && error != "not_found") {
        throw ApiError(ApiError::unavailable,
                       fmt::format("the sender has failed with {}; try again", error));
    }
    // The sender may have been on any node when the post became a dead letter.
    inspector.ask(here.live_members(), {.step = InspectionFrame::forget_dead_letter,
                                        .grain_type = String(sender.type),
                                        .grain_key = Bytes(std::string_view(sender.key)),
                                        .post = number});
    if (!error.empty()) {
        throw ApiError(ApiError::not_found,
                       fmt::format("the grain has no dead letter {}; it may have been retried or "
                                   "dropped already",
                                   number));
    }
}

Task<> command_workflow(Inspector& inspector, StoreKey workflow, std::string action)
{
    ObservedNode const& here = inspector.node();
    WorkflowCommand command;
    if (action == "cancel") {
        command.action = WorkflowCommand::cancel;
    } else if (action == "terminate") {
        command.action = WorkflowCommand::terminate;
    } else if (action != "retry") {
        throw ApiError(ApiError::bad_request, "the action must be retry, cancel or terminate");
    }
    if (workflow_type_of(*find_grain_type(here.grains, workflow.type)) == nullptr) {
        throw ApiError(ApiError::not_found, "grains of this type are not workflows");
    }
    ActionOutcome const outcome;
    start_function(here.runtime,
                   run_repair(address_for_action(here, workflow), command, outcome.callback()),
                   true);
    auto waiting = await_outcome(outcome);
    std::string const error = co_await waiting;
    if (error == "not_found") {
        throw ApiError(ApiError::conflict, action == "retry"
                                               ? "the workflow is not waiting for another try"
                                               : "the workflow is not running");
    }
    if (!error.empty()) {
        throw ApiError(ApiError::unavailable,
                       fmt::format("the workflow's grain has failed with {}; try again", error));
    }
}

} // namespace janus::detail
