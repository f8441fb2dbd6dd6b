#include "admin/dashboard.hpp"

#include <fmt/format.h>

#include "admin/actions.hpp"
#include "admin/api_request.hpp"
#include "admin/dashboard_files.hpp"
#include "admin/grain_inspection.hpp"
#include "admin/stored_grains.hpp"
#include "posts/grain_ids.hpp"

namespace janus::detail {

namespace {

namespace json = schema::json;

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
        path == "/api/posts" || path == "/api/dead-letters") {
        return "GET";
    }
    if (path == "/api/drain" || path == "/api/migrate" || path == "/api/retry" ||
        path == "/api/drop" || path == "/api/workflow") {
        return "POST";
    }
    throw ApiError(ApiError::not_found,
                   "the endpoints below /api/ are cluster, grain, grains, "
                   "posts, dead-letters, drain, migrate, retry, drop and workflow");
}

} // namespace

Dashboard::Dashboard(Inspector& inspector, std::string program, std::string token)
    : inspector_(inspector), token_(std::move(token)), report_(inspector, std::move(program)),
      search_(inspector.node().grains), listing_(inspector.node()), index_search_(inspector.node())
{}

std::optional<HttpResponse> Dashboard::file_at(std::string_view path)
{
    for (DashboardFile const& file : dashboard_files()) {
        if (path == "/" ? file.path == "index.html" : path == fmt::format("/{}", file.path)) {
            return guarded_response(200, file.content, dashboard_content_type(file.path));
        }
    }
    return std::nullopt;
}

Task<HttpResponse> Dashboard::call_api(HttpRequest request)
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

Task<json::value> Dashboard::dispatch(HttpRequest const& request)
{
    std::string_view const method = method_of_endpoint(request.path.view());
    if (request.method.view() != method) {
        throw ApiError(ApiError::wrong_method, fmt::format("this endpoint takes only {}", method));
    }
    if (request.path == "/api/cluster") {
        return report_.gather(check_access(request, token_, AccessLevel::counts));
    }
    check_access(request, token_, AccessLevel::everything);
    if (inspector_.node().client != nullptr) {
        throw ApiError(ApiError::conflict, "this program is a client, which has neither grains nor "
                                           "a store; use the dashboard of a node");
    }
    ApiParameters const parameters(request);
    if (request.path == "/api/grain") {
        return inspect_grain(inspector_, parameters.grain(inspector_.node().grains));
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

Task<json::value> Dashboard::act(HttpRequest const& request)
{
    Task<> acting = begin_action(request);
    co_await acting;
    json::object done;
    done["ok"] = true;
    co_return json::value(std::move(done));
}

// An action is logged before it begins, because a drain may end the process.
Task<> Dashboard::begin_action(HttpRequest const& request)
{
    ApiParameters const parameters(request);
    auto const log_request = [&](std::string const& action) {
        inspector_.node().runtime.log().write(
            LogLevel::warning, fmt::format("admin: {} asks to {}", request.client.view(), action));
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
    return repair_dead_letter(inspector_, grain, number, retries ? Repair::retry : Repair::drop);
}

} // namespace janus::detail
