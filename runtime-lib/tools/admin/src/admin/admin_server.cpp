// Serves the admin port. The first part collects the metrics for `/metrics`, and the second checks
// the node's health and routes each request. dashboard.cpp handles `/api/`.
#include "admin/admin_server.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include <sys/resource.h>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/encoding.hpp>
#include <janus/http.hpp>

#include "activation/health.hpp"
#include "admin/dashboard.hpp"
#include "commit/grain_metrics.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/runtime.hpp"
#include "node/node.hpp"
#include "observe/metrics.hpp"
#include "observe/output.hpp"
#include "platform/platform.hpp"
#include "roles/cluster_member.hpp"
#include "seams/real_world.hpp"
#include "transport/tcp_net.hpp"

namespace janus::detail {

// -- scraping the metrics

namespace {

// A worker that needs a new cell waits while a batch is copied, which takes microseconds.
constexpr std::size_t cells_per_batch = 4'096;

struct MailboxDepth {
    void add(MailboxDepth other)
    {
        total += other.total;
        longest = std::max(longest, other.longest);
    }

    double total = 0;
    double longest = 0;
};

// The runtime's own cells, such as sockets and supervisors, accept no protocol and are left out.
std::map<std::string, MailboxDepth> mailbox_depths_by_type(Runtime& runtime)
{
    std::unordered_map<ActorKind const*, MailboxDepth> by_kind;
    std::size_t cursor = 0;
    do {
        for (Cell const* const cell : runtime.next_cells(cursor, cells_per_batch)) {
            ActorKind const* const kind = cell->kind.load(std::memory_order_relaxed);
            if (cell->phase.load(std::memory_order_relaxed) != Phase::dead && kind != nullptr &&
                kind->protocols != nullptr) {
                double const messages = messages_of(level_seen_from_outside(*cell));
                by_kind[kind].add({messages, messages});
            }
        }
    } while (cursor != 0);
    std::map<std::string, MailboxDepth> by_type;
    for (auto const& [kind, depth] : by_kind) {
        by_type[std::string(kind->name)].add(depth);
    }
    return by_type;
}

void append_mailbox_metrics(std::vector<MetricValues>& all, Runtime& runtime)
{
    MetricValues total{"janus_mailbox_messages",
                       "Messages that wait in all mailboxes.",
                       MetricType::gauge,
                       {"type"}};
    MetricValues longest{"janus_longest_mailbox_messages",
                         "Messages that wait in the longest mailbox.",
                         MetricType::gauge,
                         {"type"}};
    for (auto const& [type, depth] : mailbox_depths_by_type(runtime)) {
        total.series.push_back({{type}, depth.total});
        longest.series.push_back({{type}, depth.longest});
    }
    all.push_back(std::move(total));
    all.push_back(std::move(longest));
}

void append_health_metric(std::vector<MetricValues>& all, Runtime& runtime)
{
    std::vector<HealthProblem> const found = health_problems(host_of(runtime));
    all.push_back({"janus_health_problems",
                   "Problems that /readyz, the dashboard and `janusc cluster doctor` show.",
                   MetricType::gauge,
                   {"reason"}});
    for (char const* const reason : {"store", "memory", "index"}) {
        auto const count = std::ranges::count(found, reason, &HealthProblem::reason);
        all.back().series.push_back({{reason}, static_cast<double>(count)});
    }
}

// The names are those that Prometheus's own client libraries use.
void append_process_metrics(std::vector<MetricValues>& all, Runtime& runtime)
{
    auto const append = [&](MetricType type, char const* name, char const* help, auto value) {
        all.push_back({name, help, type});
        all.back().series.push_back({{}, static_cast<double>(value)});
    };
    // The value is computed once, because any change of it looks like a restart.
    static std::int64_t const started_ms =
        (runtime.clock().wall_nanoseconds() - runtime.elapsed_nanoseconds()) / 1'000'000;

    append(MetricType::gauge, "janus_workers", "Threads that run the turns of actors.",
           runtime.worker_count());
    append(MetricType::gauge, "janus_memory_limit_bytes", "Memory that the process may use.",
           runtime.memory_limit_bytes);
    append(MetricType::counter, "janus_log_lines_dropped_total",
           "Lines that were dropped because the log was not being read.", dropped_log_lines());
    append(MetricType::counter, "process_cpu_seconds_total", "User and system CPU time.",
           static_cast<double>(process_cpu_time().nanoseconds()) / 1e9);
    append(MetricType::gauge, "process_start_time_seconds", "Start of the process since 1970.",
           static_cast<double>(started_ms) / 1e3);
    if (auto const bytes = platform::resident_bytes()) {
        append(MetricType::gauge, "process_resident_memory_bytes", "Resident memory.", *bytes);
    }
    if (auto const count = platform::open_descriptor_count()) {
        append(MetricType::gauge, "process_open_fds", "Open file descriptors.", *count);
    }
    if (rlimit limit{}; ::getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        append(MetricType::gauge, "process_max_fds", "Limit on open file descriptors.",
               limit.rlim_cur);
    }
}

struct MetricsPage {
    std::string body;
    std::string content_type;
};

// Returns the response to `/metrics`, in the format that the value of the Accept header prefers. It
// has the runtime's metrics, the program's, and the values that are measured only on request. It
// visits every cell, and needs none of the node's workers. Any thread may call it.
MetricsPage scrape_metrics(Runtime& runtime, std::string_view accept)
{
    runtime.get<GrainMetrics>().oldest_post.update(runtime.clock().wall_time());
    runtime.get<GrainMetrics>().clock_difference.set(
        static_cast<double>(runtime.clock().difference().millis()) / 1e3);
    std::vector<MetricValues> all = runtime.metrics.values();
    append_mailbox_metrics(all, runtime);
    append_health_metric(all, runtime);
    append_process_metrics(all, runtime);
    ExpositionFormat const format = format_accepted_by(accept);
    return {exposition(all, format), std::string(content_type_of(format))};
}

// -- the server

constexpr char const* admin_methods = "GET, HEAD, OPTIONS";

// The clients are a few probes, scrapers and browsers. They must not use up the program's memory or
// files.
constexpr std::int64_t max_admin_connections = 64;
constexpr HttpLimits admin_limits{.max_body = 8 * 1024};

HttpResponse plain_response(std::int64_t status, std::string const& line)
{
    return http_response(status, line + '\n', "text/plain; charset=utf-8");
}

HttpResponse health_response(std::string const& problem)
{
    return problem.empty() ? plain_response(200, "ok") : plain_response(503, problem);
}

// Checks that the workers of a node still run turns, by scheduling an empty turn.
class LivenessCheck {
public:
    explicit LivenessCheck(Runtime& runtime) : runtime_(runtime) {}

    // Starts a trial turn unless one is waiting. Returns the problem, or an empty string.
    std::string run()
    {
        constexpr Duration max_wait = seconds(60); // a node that is merely busy takes less
        Duration const now = milliseconds(runtime_.elapsed_milliseconds());
        if (!runtime_.is_stopping() && !is_waiting_->exchange(true)) {
            waiting_since_ = now;
            // The program does not wait for a background actor, so a probe cannot keep it running.
            start_function(runtime_, trial_turn(is_waiting_), /*is_background=*/true);
        }
        bool const is_stuck = *is_waiting_ && now - waiting_since_ >= max_wait;
        return is_stuck ? "no worker has taken a turn for a minute" : "";
    }

private:
    using Flag = std::shared_ptr<std::atomic<bool>>;

    static Behaviour trial_turn(Flag is_waiting)
    {
        *is_waiting = false;
        co_return;
    }

    Runtime& runtime_;
    Flag const is_waiting_ = std::make_shared<std::atomic<bool>>(false);
    Duration waiting_since_;
};

// Returns why the node should get no requests, or an empty string if the node is ready.
std::string readiness_problem_of(ObservedNode const& node)
{
    if (node.member != nullptr) {
        return node.member->readiness_problem();
    }
    if (node.client != nullptr && !node.client->is_connected()) {
        return "cannot reach a node";
    }
    if (node.runtime.is_ending() || node.runtime.is_stopping()) {
        return "stopping";
    }
    return node.runtime.is_starting ? "starting" : "";
}

// The first line explains the status, and each further line names a problem.
HttpResponse readiness_response(ObservedNode const& node)
{
    std::string verdict = readiness_problem_of(node);
    std::string lines;
    for (HealthProblem const& one : health_problems(node.grains)) {
        verdict = verdict.empty() && one.blocks_readiness ? "starting" : verdict;
        lines += one.reason.empty() ? "" : fmt::format("\n{}: {}", one.reason, one.text);
    }
    return verdict.empty() ? plain_response(200, "ok" + lines)
                           : plain_response(503, verdict + lines);
}

} // namespace

// Listens on the admin port, and responds to its requests.
class AdminServer::Endpoint {
public:
    explicit Endpoint(Inspector& inspector)
        : inspector_(inspector), observed_(inspector.node().runtime), liveness_(observed_),
          node_(private_node_options(), Seams{.log = &observed_.log()})
    {
        hide_from_debugger(node_.runtime());
    }

    std::string random_token()
    {
        constexpr std::int64_t token_bytes = 16;
        return run_on(node_.runtime(), [&] { return hex_encode(crypto_random(token_bytes)); })
            .to_std();
    }

    // Returns the port.
    Result<std::int64_t, NetError> listen(std::string const& host, std::int64_t port,
                                          std::string const& program, std::string const& token)
    {
        dashboard_ = make_dashboard_api(inspector_, program, token);
        Result<HttpServer, NetError> const server = run_on(node_.runtime(), [&] {
            return http_listen(port, host,
                               {.limits = admin_limits, .max_connections = max_admin_connections});
        });
        if (server.is_error()) {
            return server.error();
        }
        start_function(node_.runtime(), serve(*server), /*is_background=*/true);
        return server->port();
    }

private:
    // Runs until the private node stops. The handlers run on one strand, so they need no lock.
    Behaviour serve(HttpServer server)
    {
        auto serving =
            server.serve([this](HttpRequest request) { return handle(std::move(request)); });
        static_cast<void>(co_await serving);
    }

    Task<Result<HttpResponse, Error>> handle(HttpRequest request)
    {
        if (!request.path.starts_with("/api/")) {
            co_return respond(request);
        }
        auto calling = dashboard_(std::move(request));
        HttpResponse response = co_await calling;
        co_return response;
    }

    HttpResponse respond(HttpRequest const& request)
    {
        std::optional<HttpResponse> response = resource_for(request);
        if (!response) {
            return plain_response(
                404, "this port serves the dashboard at /, /livez, /readyz and /metrics");
        }
        if (request.method == "GET" || request.method == "HEAD") {
            return *response;
        }
        // OPTIONS keeps the status of GET, because it is the default method of HAProxy's checks.
        HttpResponse const other = request.method == "OPTIONS"
                                       ? HttpResponse{response->status, {}, {}}
                                       : plain_response(405, "this path is read-only");
        return other.with_header("allow", admin_methods);
    }

    std::optional<HttpResponse> resource_for(HttpRequest const& request)
    {
        String const& path = request.path;
        if (path == "/metrics") {
            MetricsPage const page =
                scrape_metrics(observed_, request.header("accept").unwrap_or("").view());
            return http_response(200, page.body, page.content_type).with_header("vary", "accept");
        }
        if (path == "/readyz") {
            return readiness_response(inspector_.node());
        }
        if (path == "/livez") {
            return health_response(liveness_.run());
        }
        if (path == "*") { // the server as a whole, which only OPTIONS can ask about
            return HttpResponse();
        }
        return dashboard_file_at(path.view());
    }

    Inspector& inspector_;
    Runtime& observed_;
    LivenessCheck liveness_;
    DashboardApi dashboard_; // from `listen` on
    Node node_; // last, so that its worker has stopped before the other members are destroyed
};

AdminServer::AdminServer(Options const& options, Inspector& inspector)
    : endpoint_(std::make_unique<Endpoint>(inspector))
{
    std::string const& address = options.admin;
    Runtime& observed = inspector.node().runtime;
    std::vector<std::string_view> grain_types;
    for (GrainType const* const type : program_grain_types()) {
        grain_types.push_back(type->name);
    }
    observed.metrics.enable(grain_types);

    auto const [given_host, given_port] = split_address(address);
    if (given_port.empty()) {
        throw ClusterError(fmt::format("'{}' is not a valid address for --admin\n"
                                       "Write, for example, 127.0.0.1:7471.",
                                       address));
    }
    std::string const host = given_host.empty() ? "0.0.0.0" : given_host;
    bool const makes_token = options.admin_token.empty() && is_loopback(address);
    std::string const token = makes_token ? endpoint_->random_token() : options.admin_token;
    Result<std::int64_t, NetError> const port =
        endpoint_->listen(host, std::stoi(given_port), options.program, token);
    if (port.is_error()) {
        throw ClusterError(
            which(port.error()) == NetError::Case::AddressInUse
                ? fmt::format("cannot listen on '{}': the address is in use\n"
                              "Choose another one for --admin; port 0 is any free one.",
                              address)
                : fmt::format("--admin: {}", port.error().message().view()));
    }
    std::string const url = "http://" + joined_address(host, std::to_string(*port));
    observed.log().write(LogLevel::info, fmt::format("admin: health and metrics are at {}", url));
    observed.log().write(LogLevel::info,
                         fmt::format("dashboard: open {}/{}", url,
                                     makes_token ? "#token=" + token
                                     : token.empty()
                                         ? " (only counts, because --admin-token is not set)"
                                         : ""));
}

AdminServer::~AdminServer() = default;

} // namespace janus::detail
