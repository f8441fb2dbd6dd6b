// The component `admin`: its options, and the module that it adds to each node.

#include <algorithm>
#include <cctype>
#include <optional>

#include <fmt/format.h>

#include "admin/admin_server.hpp"
#include "admin/inspector.hpp"
#include "admin/span_export.hpp"
#include "node/component.hpp"
#include "node/node.hpp"
#include "observe/output.hpp"
#include "roles/cluster_member.hpp"
#include "transport/ip_address.hpp"

namespace janus::detail {

namespace {

// Serves the port of --admin, replies to the dashboards of other members, and exports spans.
class AdminModule final : public NodeModule {
public:
    explicit AdminModule(Node& node) : node_(node) {}

    void configure(Runtime::Settings& settings) override
    {
        if (node_.reads_environment()) {
            otlp_ = read_otlp_environment(*node_.seams().log);
        }
        if (otlp_) {
            settings.spans = &otlp_->spans;
        }
    }

    void start(NodeStage stage) override
    {
        Runtime& runtime = node_.runtime();
        bool const is_member = runtime.find<ClusterMember>() != nullptr;
        bool const is_service = is_member || !node_.options().admin.empty();
        if (stage == NodeStage::objects) {
            runtime.slots.emplace<ExportMetrics>(runtime.metrics.registry());
        } else if (stage == NodeStage::monitoring && is_service && !node_.is_simulated()) {
            open_port();
        }
        // The spans of a member carry its name, which it has only when it has joined.
        if (otlp_ && stage == (is_member ? NodeStage::ready : NodeStage::monitoring)) {
            span_export_ = std::make_unique<SpanExport>(node_, *otlp_);
        }
    }

    void stop(NodeStage stage) override
    {
        if (stage == NodeStage::monitoring) {
            span_export_.reset();
            server_.reset();
        }
    }

private:
    void open_port()
    {
        Runtime& runtime = node_.runtime();
        // The workers of a service must not wait for the reader of standard output.
        if (&runtime.output() == &process_output()) {
            treat_standard_output_as_log();
        }
        inspector_ = std::make_unique<Inspector>(ObservedNode{
            runtime, host_of(runtime), runtime.find<ClusterMember>(), client_of(runtime)});
        if (!node_.options().admin.empty()) {
            server_ = std::make_unique<AdminServer>(node_.options(), *inspector_);
        }
    }

    Node& node_;
    std::optional<OtlpSettings> otlp_;     // empty unless the node is tracing
    std::unique_ptr<Inspector> inspector_; // outlives the runtime, which reports to it
    std::unique_ptr<AdminServer> server_;
    std::unique_ptr<SpanExport> span_export_;
};

// The token must fit into a header and the fragment of a URL as it is (`token68` of RFC 9110).
std::string admin_token_problem(std::string const& token)
{
    constexpr std::size_t min_length = 16; // too many possibilities to try them over a network
    bool const is_token68 = std::ranges::all_of(token, [](unsigned char letter) {
        return std::isalnum(letter) != 0 ||
               std::string_view("-._~+/=").find(static_cast<char>(letter)) !=
                   std::string_view::npos;
    });
    return is_token68 && token.size() >= min_length
               ? std::string()
               : fmt::format("needs at least {} letters, digits or characters of -._~+/=; "
                             "`uuidgen` makes a good token",
                             min_length);
}

std::vector<OptionSpec> admin_options(Options& options)
{
    return {
        {.position = 40,
         .name = "--admin",
         .value_name = "HOST:PORT",
         .help = "serve the dashboard, /livez, /readyz and /metrics here",
         .target = &options.admin,
         .problem_with = &address_problem},
        {.position = 40,
         .name = "--admin-token",
         .value_name = "SECRET",
         .help = "unlocks state and actions in the dashboard",
         .target = &options.admin_token,
         .problem_with = &admin_token_problem},
    };
}

} // namespace

JANUS_COMPONENT(admin)
{
    add_component({.name = "admin",
                   .level = 4,
                   .make_module = &construct_module<AdminModule>,
                   .describe_options = &admin_options});
}

} // namespace janus::detail
