// The dashboard's HTTP interface: the report on the cluster, the actions of an operator, and the
// routing of requests to those and to the searches in stored_grains.cpp.
#include "admin/dashboard.hpp"

#include <map>

#include <fmt/format.h>

#include <janus/actor_ref.hpp>
#include <janus/cluster.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/workflow.hpp>

#include "admin/api_request.hpp"
#include "admin/dashboard_files.hpp"
#include "admin/grain_json.hpp"
#include "admin/inspector.hpp"
#include "admin/stored_grains.hpp"
#include "delivery/grain_ids.hpp"
#include "posts/post_messages.hpp"
#include "task/until.hpp"
#include "workflows/workflows.hpp"

namespace janus::detail {

namespace {

namespace json = schema::json;

// -- the report on the cluster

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
            for (ViewIndex const& index : type->exposed->view.indexes) {
                if (index.fields[1].empty()) { // the search takes only one value
                    indexes.emplace_back(index.fields[0]);
                }
            }
        }
        types.push_back(std::move(described));
    }
    return types;
}

// ClusterReport gathers the reports of all members for `GET /api/cluster`. Requests that arrive
// close together share one round, so the number of open pages does not matter to the cluster. Only
// the handlers of the admin port use it.
class ClusterReport {
public:
    ClusterReport(Inspector& inspector, std::string program)
        : inspector_(inspector), program_(std::move(program)),
          grain_types_(grain_types_json(inspector.node().grains))
    {}

    /// Yields after all members have replied, or after `Inspector::timeout`.
    Task<schema::json::value> gather(AccessLevel level)
    {
        Inspection const round = recent_round(level);
        auto waiting = replies_to(round, Inspector::timeout);
        std::vector<NodeReply> const replies = co_await waiting;
        co_return describe(replies, level);
    }

private:
    struct Round {
        Duration begun_at;
        Inspection replies;
    };

    Inspection recent_round(AccessLevel level)
    {
        constexpr Duration max_shared_age = milliseconds(250);
        ObservedNode const& node = inspector_.node();
        Duration const now = milliseconds(node.runtime.elapsed_milliseconds());
        if (!rounds_.contains(level) || now - rounds_.at(level).begun_at > max_shared_age) {
            InspectionFrame const request{.step = level == AccessLevel::everything
                                                      ? InspectionFrame::report_everything
                                                      : InspectionFrame::report_counts};
            rounds_.insert_or_assign(level,
                                     Round{now, inspector_.ask(node.live_members(), request)});
        }
        return rounds_.at(level).replies;
    }

    schema::json::value describe(std::vector<NodeReply> const& replies, AccessLevel level) const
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
        return {
            {"program", program_},
            {"cluster", node.member != nullptr ? json::value(view->settings.name.view()) : nullptr},
            {"served_by", node.name_of(node.self())},
            {"is_client", node.client != nullptr},
            {"now_ms", nanoseconds(node.runtime.clock().wall_nanoseconds()).millis()},
            {"has_token", level == AccessLevel::everything},
            {"grain_types", grain_types_},
            {"nodes", std::move(nodes)}};
    }

    Inspector& inspector_;
    std::string const program_;
    schema::json::array const grain_types_;
    std::map<AccessLevel, Round> rounds_; // the latest of each level
};

// -- what an operator can do
// Each task ends when the action has been carried out, and throws ApiError if it has not.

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

// Makes the node begin to drain, as SIGTERM does.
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

// Migrates a grain, as `cluster.migrate` does.
Task<> migrate_to_member(Inspector& inspector, StoreKey grain, std::string node)
{
    ObservedNode const& here = inspector.node();
    member_named(here, node);
    ActionOutcome const outcome;
    start_function(here.runtime,
                   run_migration(address_for_action(here, grain), String(node), outcome.callback()),
                   /*is_background=*/true);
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

enum class Repair : std::uint8_t { retry, drop };

// Makes the sender retry or drop the dead letter with this number. This activates the sender.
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
                   /*is_background=*/true);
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

// Applies `action`, which is `retry`, `cancel` or `terminate`. This activates the workflow.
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
                   /*is_background=*/true);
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

// -- responses and routing

// The page may load only its own files, may not be framed, and cannot turn a string into markup.
constexpr char const* content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

HttpResponse guarded_response(std::int64_t status, std::string_view body, char const* type)
{
    return http_response(status, String(body), type)
        .with_header("content-security-policy", content_security_policy)
        .with_header("x-content-type-options", "nosniff")
        .with_header("cross-origin-resource-policy", "same-origin")
        .with_header("referrer-policy", "no-referrer")
        .with_header("cache-control", "no-store");
}

HttpResponse api_response(std::int64_t status, json::value const& body)
{
    return guarded_response(status, schema::text_of(body) + '\n', "application/json");
}

HttpResponse api_error_response(ApiError::Status status, char const* message)
{
    HttpResponse const response = api_response(status, json::object{{"error", message}});
    return status == ApiError::unauthorized ? response.with_header("www-authenticate", "Bearer")
                                            : response;
}

char const* dashboard_content_type(std::string_view path)
{
    return path.ends_with(".html")  ? "text/html; charset=utf-8"
           : path.ends_with(".js")  ? "text/javascript; charset=utf-8"
           : path.ends_with(".css") ? "text/css; charset=utf-8"
           : path.ends_with(".svg") ? "image/svg+xml"
                                    : "text/plain; charset=utf-8";
}

// Returns the one method that an endpoint accepts. Throws ApiError if there is no such endpoint.
std::string_view method_of_endpoint(std::string_view path)
{
    if (path == "/api/cluster" || path == "/api/grain" || path == "/api/grains" ||
        path == "/api/grain/entries" || path == "/api/posts" || path == "/api/dead-letters") {
        return "GET";
    }
    if (path == "/api/drain" || path == "/api/migrate" || path == "/api/retry" ||
        path == "/api/drop" || path == "/api/workflow") {
        return "POST";
    }
    throw ApiError(ApiError::not_found,
                   "the endpoints below /api/ are cluster, grain, grain/entries, grains, "
                   "posts, dead-letters, drain, migrate, retry, drop and workflow");
}

// Checks the access of each API request, passes it to its endpoint, and turns errors into JSON.
class Dashboard {
public:
    Dashboard(Inspector& inspector, std::string program, std::string token)
        : inspector_(inspector), token_(std::move(token)), report_(inspector, std::move(program)),
          search_(inspector.node().grains), listing_(inspector.node()),
          index_search_(inspector.node())
    {}

    Task<HttpResponse> call_api(HttpRequest request)
    {
        try {
            auto dispatching = dispatch(request);
            json::value const result = co_await dispatching;
            co_return api_response(200, result);
        } catch (ApiError const& error) {
            if (error.status == ApiError::wrong_method) {
                co_return api_error_response(error.status, error.what())
                    .with_header("allow", String(method_of_endpoint(request.path.view())));
            }
            co_return api_error_response(error.status, error.what());
        } catch (schema::Problem const& problem) {
            co_return api_error_response(ApiError::bad_request, problem.what());
        } catch (StoreError const& error) {
            co_return api_error_response(ApiError::unavailable, error.what());
        }
    }

private:
    Task<schema::json::value> dispatch(HttpRequest const& request)
    {
        std::string_view const method = method_of_endpoint(request.path.view());
        if (request.method.view() != method) {
            throw ApiError(ApiError::wrong_method,
                           fmt::format("this endpoint takes only {}", method));
        }
        if (request.path == "/api/cluster") {
            return report_.gather(check_access(request, token_, AccessLevel::counts));
        }
        check_access(request, token_, AccessLevel::everything);
        if (inspector_.node().client != nullptr) {
            throw ApiError(ApiError::conflict,
                           "this program is a client, which has neither grains nor "
                           "a store; use the dashboard of a node");
        }
        ApiParameters const parameters(request);
        if (request.path == "/api/grain") {
            return inspect_grain(inspector_, parameters.grain(inspector_.node().grains));
        }
        if (request.path == "/api/grain/entries") {
            return read_table_page(inspector_.node().grains, parameters);
        }
        std::int64_t const cursor = parameters.has("cursor") ? parameters.number("cursor") : 0;
        if (request.path == "/api/grains") {
            GrainType const& type = parameters.grain_type(inspector_.node().grains);
            if (parameters.has("index") || parameters.has("equals") || parameters.has("from") ||
                parameters.has("to")) {
                return index_search_.search(type, parameters);
            }
            return listing_.list(type, cursor);
        }
        if (request.path == "/api/posts") {
            return find_pending_posts(inspector_.node().grains);
        }
        if (request.path == "/api/dead-letters") {
            return search_.search(cursor);
        }
        return act(request);
    }

    Task<schema::json::value> act(HttpRequest const& request)
    {
        Task<> acting = begin_action(request);
        co_await acting;
        json::object done;
        done["ok"] = true;
        co_return json::value(std::move(done));
    }

    // An action is logged before it begins, because a drain may end the process.
    Task<> begin_action(HttpRequest const& request)
    {
        ApiParameters const parameters(request);
        auto const log_request = [&](std::string const& action) {
            inspector_.node().runtime.log().write(
                LogLevel::warning,
                fmt::format("admin: {} asks to {}", request.client.view(), action));
        };
        if (request.path == "/api/drain") {
            std::string const node = parameters.text("node");
            log_request(fmt::format("drain the node {}", json_quoted(node)));
            return drain_member(inspector_, node);
        }
        GrainHost const& host = inspector_.node().grains;
        StoreKey const grain = parameters.grain(host);
        std::string const name =
            text_of_id(host, {String(grain.type), Bytes(std::string_view(grain.key))});
        if (request.path == "/api/migrate") {
            std::string const node = parameters.text("node");
            log_request(fmt::format("migrate {} to the node {}", name, json_quoted(node)));
            return migrate_to_member(inspector_, grain, node);
        }
        if (request.path == "/api/workflow") {
            std::string const action = parameters.text("action");
            log_request(fmt::format("{} the workflow {}", json_quoted(action), name));
            return command_workflow(inspector_, grain, action);
        }
        bool const retries = request.path == "/api/retry";
        std::int64_t const number = parameters.number("number");
        log_request(
            fmt::format("{} the dead letter {} of {}", retries ? "retry" : "drop", number, name));
        return repair_dead_letter(inspector_, grain, number,
                                  retries ? Repair::retry : Repair::drop);
    }

    Inspector& inspector_;
    std::string const token_;
    ClusterReport report_;
    DeadLetterSearch search_;
    GrainListing listing_;
    IndexSearch index_search_;
};

} // namespace

std::optional<HttpResponse> dashboard_file_at(std::string_view path)
{
    for (DashboardFile const& file : dashboard_files()) {
        if (path == "/" ? file.path == "index.html" : path == fmt::format("/{}", file.path)) {
            return guarded_response(200, file.content, dashboard_content_type(file.path));
        }
    }
    return std::nullopt;
}

DashboardApi make_dashboard_api(Inspector& inspector, std::string program, std::string token)
{
    auto dashboard = std::make_shared<Dashboard>(inspector, std::move(program), std::move(token));
    return [dashboard](HttpRequest request) { return dashboard->call_api(std::move(request)); };
}

} // namespace janus::detail
