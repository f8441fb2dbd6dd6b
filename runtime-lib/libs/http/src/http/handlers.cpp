// What the library adds around the program's HTTP handlers: the responses to their failures, the
// wrappers `http_wrap` and `http_cors`, and the file server `http_files`.
#include "http/handlers.hpp"

#include <map>

#include <fmt/format.h>

#include <janus/detail/seams/file_system.hpp>
#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/encoding.hpp>
#include <janus/http_handlers.hpp>

#include "actor/failure.hpp"
#include "actor/pledge.hpp"
#include "http/header_values.hpp"
#include "http/message_writer.hpp"
#include "http/messages.hpp"
#include "net/network.hpp"

namespace janus::detail {

namespace {

// -- the failures of handlers

// The errors of other components are known only by name. Returns an empty string for an error of
// the program, whose name says nothing about the service.
std::string_view name_in_library(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    bool const is_of_library = (ask_error != nullptr && !holds<AskError::Failed>(*ask_error)) ||
                               error.declared_value().is_of_library();
    return is_of_library ? error.name().view() : std::string_view();
}

// Returns whether the error means that a part of the service is away for the moment.
bool is_outage(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    if (auto const* const storage =
            ask_error != nullptr ? get_if<AskError::StorageFailed>(&ask_error->value) : nullptr) {
        return !storage->is_permanent.value;
    }
    std::string_view const name = name_in_library(error);
    return name == "NodeLost" || name == "Restarting" || name == "Unavailable" ||
           name == "NotReady";
}

// The error describes only the handler's last call, and nothing records what it has done before.
HttpResponse service_unavailable(std::string_view cause)
{
    return error_response(503, fmt::format("{}; the request may have had an effect", cause));
}

// Returns the response for an ask with a key that was refused because of what the client has sent.
// These errors have a name but no declaration; see `ask_with_key`.
Option<HttpResponse> response_to_refused_key(Error const& error)
{
    if (error.as<AskError>() == nullptr || !error.declared_value().is_empty()) {
        return none;
    }
    if (error.name() == "KeyReused") {
        return error_response(422, "the idempotency key was used for another request");
    }
    if (error.name() == "KeyTooLong") {
        return error_response(400, "the idempotency key is too long");
    }
    return none;
}

} // namespace

HttpResponse respond_to_error(String const& method, String const& path, EscapedError const& failure)
{
    std::string_view const name = name_in_library(failure.error());
    auto const* const ask_error = failure.error().as<AskError>();
    bool const is_refusal = ask_error == nullptr || !ask_error->maybe_executed();
    // Under overload every request can fail in the same way, so these log lines are rate-limited.
    if (name != "Overloaded" || !is_refusal) { // Admission control logs its own refusals.
        current_cell().runtime->warn(
            fmt::format("http: the handler of {} {} failed: {}", method.view(), path.view(),
                        describe_failure(std::make_exception_ptr(failure)).text));
    }
    if (is_refusal && (name == "Overloaded" || name == "MailboxFull")) {
        // Admission forgets a refusal after one second.
        return service_unavailable("the server is overloaded").with_header("retry-after", "1");
    }
    if (Option<HttpResponse> const refusal = response_to_refused_key(failure.error())) {
        return *refusal;
    }
    return is_outage(failure.error()) ? service_unavailable("a part of the service is unavailable")
                                      : http_response(500);
}

void report_handler_exception(String const& method, String const& path)
{
    if (must_cancel(current_cell())) {
        throw Cancelled();
    }
    report_failure(fmt::format("http: the handler of {} {}", method.view(), path.view()),
                   std::current_exception());
}

HttpResponse respond_to_exception(String const& method, String const& path)
{
    try {
        throw;
    } catch (TooManyFormFields const& refusal) {
        return error_response(413, refusal.text());
    } catch (...) {
        report_handler_exception(method, path);
        return http_response(500);
    }
}

// -- handlers that wrap other handlers. CORS follows the Fetch standard.

namespace {

using Handled = Result<HttpResponse, Error>;

struct CorsPolicy {
    bool allows(String const& origin) const
    {
        return origins.contains("*") || origins.contains(origin);
    }

    HttpHandler handler;
    List<String> origins;
    HttpCorsOptions options;
};

void add_vary(HttpResponse& response, char const* name)
{
    Option<String> const before = response.header("vary");
    if (!has_token(before, name) && !has_token(before, "*")) {
        response.headers.set("vary", before ? *before + ", " + name : String(name));
    }
}

bool cors_list_allows(List<String> const& allowed, String const& name)
{
    return allowed.is_empty() || std::ranges::any_of(allowed, [&](String const& one) {
               return one == "*" || one.eq_ignore_ascii_case(name);
           });
}

HttpResponse preflight_response(CorsPolicy const& policy, HttpRequest const& request)
{
    String const method = *request.header("access-control-request-method");
    String const headers = request.header("access-control-request-headers").unwrap_or("");
    if (!policy.allows(*request.header("origin"))) {
        return error_response(403, "CORS: the origin is not allowed");
    }
    if (!cors_list_allows(policy.options.methods, method)) {
        return error_response(403, "CORS: the method is not allowed");
    }
    for (String const& name : headers.replace(",", " ").words()) {
        if (!cors_list_allows(policy.options.headers, name)) {
            return error_response(403,
                                  fmt::format("CORS: the header '{}' is not allowed", name.view()));
        }
    }
    HttpResponse const response{
        204,
        {{"access-control-allow-methods", method},
         {"access-control-max-age", String(std::to_string(policy.options.max_age.seconds()))},
         {"vary", "access-control-request-method, access-control-request-headers"}},
        {}};
    return headers.is_empty() ? response
                              : response.with_header("access-control-allow-headers", headers);
}

void add_cors_headers(HttpResponse& response, CorsPolicy const& policy,
                      Option<String> const& origin)
{
    // A response that was forwarded from another server must not widen the policy.
    response.headers.remove("access-control-allow-origin");
    response.headers.remove("access-control-allow-credentials");
    bool const is_public = policy.origins.contains("*");
    if (!is_public) {
        add_vary(response,
                 "origin"); // also without an origin, because a cache may reuse the response
        if (!origin || !policy.allows(*origin)) {
            return;
        }
    }
    response.headers.set("access-control-allow-origin", is_public ? String("*") : *origin);
    if (policy.options.credentials) {
        response.headers.set("access-control-allow-credentials", "true");
    }
    if (!policy.options.expose.is_empty()) {
        // The clients of `http.api` need the headers that it has exposed itself.
        Option<String> const own = response.header("access-control-expose-headers");
        String const added = policy.options.expose.join(", ");
        response.headers.set("access-control-expose-headers", own ? *own + ", " + added : added);
    }
}

Task<Handled> handle_with_cors(std::shared_ptr<CorsPolicy const> policy, HttpRequest request)
{
    Option<String> const origin = request.header("origin");
    HttpResponse response;
    if (origin && request.method == "OPTIONS" && request.header("access-control-request-method")) {
        response = preflight_response(*policy, request);
    } else {
        // A failure becomes a response here, because a page cannot see its status without the
        // headers.
        try {
            auto handling = policy->handler(request);
            Handled result = co_await handling;
            response = result.is_ok()
                           ? *std::move(result)
                           : respond_to_error(request.method, request.path,
                                              EscapedError(result.error(), result.where()));
        } catch (...) {
            response = respond_to_exception(request.method, request.path);
        }
    }
    add_cors_headers(response, *policy, origin);
    co_return response;
}

} // namespace

// -- `http.files`: the files of a folder, with etags and ranges (RFC 9110, sections 13 and 14)

namespace {

// The bytes that are read at a time. A larger file is streamed, so that it is never all in memory.
constexpr std::int64_t file_part = 256 * 1024;

String type_of_file(std::string const& path)
{
    static auto const& types = *new std::map<String, String>{
        {"html", "text/html"},        {"css", "text/css"},          {"js", "text/javascript"},
        {"mjs", "text/javascript"},   {"txt", "text/plain"},        {"md", "text/markdown"},
        {"csv", "text/csv"},          {"json", "application/json"}, {"xml", "application/xml"},
        {"wasm", "application/wasm"}, {"pdf", "application/pdf"},   {"svg", "image/svg+xml"},
        {"png", "image/png"},         {"jpg", "image/jpeg"},        {"jpeg", "image/jpeg"},
        {"gif", "image/gif"},         {"webp", "image/webp"},       {"ico", "image/x-icon"},
        {"woff2", "font/woff2"},      {"mp3", "audio/mpeg"},        {"ogg", "audio/ogg"},
        {"mp4", "video/mp4"},         {"webm", "video/webm"}};
    auto const found = types.find(String(path.substr(path.rfind('.') + 1)).to_ascii_lowercase());
    return found == types.end()
               ? "application/octet-stream"
               : found->second + (found->second.starts_with("text/") ? "; charset=utf-8" : "");
}

// The bytes from `first` to before `end` of one version of a file.
struct FileRange {
    std::string path;
    std::uint64_t version;
    std::int64_t first;
    std::int64_t end;

    // Narrows the range to a Range header. Returns false, and keeps the whole file, unless the
    // header is a single valid range.
    bool narrow(String const& header)
    {
        List<String> const ends =
            header.starts_with("bytes=") ? header.substring(6).split("-") : List<String>();
        if (ends.len() != 2) {
            return false;
        }
        Option<std::int64_t> const from = ends[0].parse_int(), to = ends[1].parse_int();
        if (from && (ends[1].is_empty() || (to && *to >= *from))) {
            first = *from;
            end = std::min(to.unwrap_or(end), end - 1) + 1;
        } else if (to && ends[0].is_empty()) {
            first = end - std::min(*to, end);
        } else {
            return false;
        }
        return true;
    }

    // Reads the next part, blocking the thread. Returns nothing if the file has changed.
    Option<String> next_part(FileSystem& files) const
    {
        auto const size = static_cast<std::size_t>(std::min(end - first, file_part));
        auto const part = files.read_part(path, first, size);
        return part.is_ok() && part->size() == size && files.version(path) == version
                   ? Option<String>(*part)
                   : none;
    }
};

Task<Result<void, Error>> send_file(FileRange range, HttpBody body)
{
    for (; range.first < range.end; range.first += file_part) {
        auto reading =
            spawn_blocking([range, &files = file_system()] { return range.next_part(files); });
        Option<String> const part = co_await reading;
        if (!part) {
            co_return Error("file_changed", range.path);
        }
        auto writing = body.write(*part);
        if (Result<void, NetError> const sent = co_await writing; sent.is_error()) {
            co_return Error(sent.error());
        }
    }
    co_return ok;
}

// Blocks the thread.
HttpResponse respond_with_file(FileSystem& files, std::string const& path,
                               HttpRequest const& request)
{
    FileRange range{path, files.version(path), 0, files.size(path).unwrap_or(0)};
    if (range.version == 0) {
        return error_response(404, "not found");
    }
    std::int64_t const size = range.end;
    Option<String> const whole = size <= file_part ? range.next_part(files) : none;
    // A digest is the same on all nodes, but a large file would have to be read for it.
    String const etag =
        whole ? fmt::format("\"{}\"", base64_encode(crypto_sha256(*whole), /*for_url=*/true).view())
              : fmt::format("\"{:x}-{:x}\"", range.version, size);
    HttpResponse made{200, {{"etag", etag}, {"accept-ranges", "bytes"}}, {}};
    if (auto const known = request.header("if-none-match");
        known && (known->contains(etag) || *known == "*")) {
        made.status = 304;
        return made;
    }
    if (request.header("if-range").unwrap_or(etag) == etag &&
        range.narrow(request.header("range").unwrap_or(""))) {
        if (range.first >= range.end) {
            return error_response(416, "no such range")
                .with_header("content-range", fmt::format("bytes */{}", size));
        }
        made.status = 206;
        made.headers.set("content-range",
                         fmt::format("bytes {}-{}/{}", range.first, range.end - 1, size));
    }
    Option<String> const first = whole && made.status == 200 ? whole : range.next_part(files);
    if (!first) {
        return error_response(503, "the file cannot be read");
    }
    if (first->len() == range.end - range.first) {
        made.body = *first;
        made.streamed_body = std::make_shared<StreamedBody>(StreamedBody{WholeFile{*first}});
    } else {
        attach_stream(made, {ProducedBody{[range](HttpBody body) { return send_file(range, body); },
                                          range.end - range.first}});
    }
    return made.with_header("content-type", type_of_file(path));
}

// Blocks the thread.
HttpResponse respond_from_folder(FileSystem& files, std::string path, HttpRequest const& request,
                                 String const& prefix)
{
    String clean = "/";
    List<String> const base = HttpRequest{{}, prefix, {}, {}, {}}.segments();
    std::int64_t depth = 0;
    for (String const& segment : request.segments()) {
        if ((segment.starts_with(".") && segment != ".well-known") || segment.contains("/") ||
            !is_one_line(segment) || (depth < base.len() && segment != base[depth])) {
            return error_response(404, "not found");
        }
        path += depth++ >= base.len() ? '/' + segment.to_std() : "";
        clean += url_encode(segment) + "/";
    }
    if (depth < base.len() || files.kind(path) == FileKind::none) {
        return error_response(404, "not found");
    }
    if (request.method != "GET" && request.method != "HEAD") {
        return error_response(405, "files can only be read").with_header("allow", "GET, HEAD");
    }
    bool const is_folder = files.kind(path) == FileKind::directory;
    if (is_folder && !request.path.ends_with("/")) {
        // Add the slash, so that relative links in the index page resolve inside the directory.
        return http_redirect(request.query.is_empty() ? clean : clean + "?" + request.query, 301);
    }
    return respond_with_file(files, is_folder ? path + "/index.html" : path, request);
}

} // namespace

} // namespace janus::detail

namespace janus {

// -- the public functions

HttpHandler http_wrap(HttpHandler handler, HttpWrapper wrapper)
{
    return [handler, wrapper](HttpRequest request) { return wrapper(std::move(request), handler); };
}

HttpHandler http_cors(HttpHandler handler, List<String> const& origins, HttpCorsOptions options,
                      std::source_location where)
{
    auto const policy =
        std::make_shared<detail::CorsPolicy>(detail::CorsPolicy{handler, {}, options});
    for (String const& origin : origins) {
        Option<String> const parsed = origin == "*" ? origin : detail::parse_origin(origin);
        if (!parsed) {
            panic("",
                  fmt::format("http.cors: origins[{}] is not an origin; write a scheme and a whole "
                              "host without a path, such as https://app.example.com",
                              policy->origins.len()),
                  where);
        }
        policy->origins.push(*parsed);
    }
    if (options.credentials && origins.contains("*")) {
        panic("",
              "http.cors: with `credentials`, the origin * would let every site act as your "
              "users; list the origins instead",
              where);
    }
    return [policy](HttpRequest request) {
        return detail::handle_with_cors(policy, std::move(request));
    };
}

Task<HttpResponse> http_files(String folder, HttpRequest request, String prefix)
{
    detail::require(Pledge::fs_read);
    return spawn_blocking([=, &files = detail::file_system()] {
        return detail::respond_from_folder(files, folder.is_empty() ? "." : folder.to_std(),
                                           request, prefix);
    });
}

} // namespace janus
