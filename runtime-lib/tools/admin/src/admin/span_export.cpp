#include "admin/span_export.hpp"

#include <fmt/format.h>

#include <janus/version.hpp>

#include "message/observation/debugger.hpp"
#include "node/private_node.hpp"
#include "roles/cluster_member.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

// This suffices for a distant receiver, and still fits into the grace period of Kubernetes, which
// is 5 s longer than the default of --drain.
constexpr Duration max_span_flush_time = seconds(2);

// The attributes from the environment take precedence. Each node needs an instance id of its own,
// because receivers tell the sources of spans apart by it.
OtlpSettings with_resource_of(Node& node, OtlpSettings settings)
{
    Runtime& runtime = node.runtime();
    ClusterMember* const member = runtime.find<ClusterMember>();
    settings.resource.insert({{"service.name", as_utf8(node.options().program)},
                              {"service.instance.id",
                               member != nullptr ? as_utf8(member->name())
                                                 : fmt::format("{:016x}", runtime.random().next())},
                              {"telemetry.sdk.name", "janus"},
                              {"telemetry.sdk.language", "cpp"},
                              {"telemetry.sdk.version", version}});
    if (member != nullptr) {
        settings.resource.emplace("janus.cluster", as_utf8(node.options().cluster.name));
    }
    return settings;
}

} // namespace

SpanExport::SpanExport(Node& observed, OtlpSettings settings)
    : observed_(observed.runtime()),
      exporter_(with_resource_of(observed, std::move(settings)), *observed_.spans,
                observed_.metrics, observed_.get<ExportMetrics>(), observed_.log()),
      node_(private_node_options(), Seams{.log = &observed_.log()})
{
    hide_from_debugger(node_.runtime());
    start_function(node_.runtime(),
                   run_function<void>([this] { return exporter_.run(); }, outcome_), true);
}

SpanExport::~SpanExport()
{
    observed_.spans->close();
    Runtime& runtime = node_.runtime();
    runtime.block_until([this] { return outcome_->done.load(); },
                        runtime.elapsed_milliseconds() + max_span_flush_time.millis());
    if (std::size_t const lost = exporter_.pending(); lost != 0) {
        observed_.log().write(LogLevel::warning,
                              fmt::format("traces: the node ends before the receiver has taken its "
                                          "last spans. Dropped spans: {}",
                                          lost));
    }
}

} // namespace janus::detail
