#include "node/node.hpp"

#include <array>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "actor/describe_turn.hpp"
#include "actor/lazy_backtraces.hpp"
#include "actor/life.hpp"
#include "actor/name_registry.hpp"
#include "admin/admin.hpp"
#include "admin/span_export.hpp"
#include "grain/reminder_scan.hpp"
#include "grain/shutdown.hpp"
#include "group/groups.hpp"
#include "message/node_network.hpp"
#include "node/stop_actors.hpp"
#include "observe/output_log.hpp"
#include "observe/process_output.hpp"
#include "query/backfill.hpp"
#include "roles/cluster_client.hpp"
#include "roles/cluster_member.hpp"
#include "roles/single_gateway.hpp"
#include "scheduler/stack_guard.hpp"
#include "seams/interrupts.hpp"
#include "supervision/actor_tree.hpp"
#include "supervision/root_supervisors.hpp"
#include "task/task_failures.hpp"

namespace janus::detail {

namespace {

// A member gets these times even when --drain is used up, to deliver its last messages and to
// record that it has left.
constexpr Duration last_messages_time = seconds(1);
constexpr Duration min_leaving_time = seconds(2);

std::unique_ptr<Log> log_for(Options const& options, Seams const& seams)
{
    if (seams.log != nullptr) {
        return nullptr;
    }
    if (seams.output == nullptr && options.logs_json) {
        report_dropped_lines_as_json();
    }
    Output& output = seams.output != nullptr ? *seams.output : process_output();
    return std::make_unique<OutputLog>(options.log_level, output, options.logs_json);
}

std::unique_ptr<OtlpSettings> otlp_settings_for(Node::Tracing tracing, Log& log)
{
    std::optional<OtlpSettings> const settings =
        tracing == Node::Tracing::by_environment ? read_otlp_environment(log) : std::nullopt;
    return settings ? std::make_unique<OtlpSettings>(*settings) : nullptr;
}

Runtime::Settings settings_from(Options const& options, Seams seams, Log* own_log,
                                OtlpSettings const* otlp)
{
    if (seams.log == nullptr) {
        seams.log = own_log;
    }
    Runtime::Settings settings;
    settings.workers = options.workers;
    settings.observe = options.observe;
    settings.shutdown_milliseconds = options.shutdown.millis();
    settings.stuck_after_milliseconds = options.stuck_after.millis();
    settings.seams = seams;
    settings.spans = otlp != nullptr ? &otlp->spans : nullptr;
    return settings;
}

void notify_network(Runtime& runtime, void (NodeNetwork::*step)())
{
    runtime.network_lock.lock();
    auto const network = runtime.network;
    runtime.network_lock.unlock();
    if (network != nullptr) {
        (*network.*step)();
    }
}

} // namespace

Node::Node(Options options, Seams seams, Tracing tracing)
    : options_(std::move(options)), net_(seams.net), log_(log_for(options_, seams)),
      otlp_(otlp_settings_for(tracing, log_ != nullptr ? *log_ : *seams.log)),
      roots_(std::make_unique<RootSupervisors>()), names_(std::make_unique<NameRegistry>()),
      runtime_(std::make_unique<Runtime>(settings_from(options_, seams, log_.get(), otlp_.get()),
                                         life_of_actors())),
      grains_(
          std::make_unique<GrainHost>(*runtime_, seams.stores, options_.store, options_.program))
{
    survive_file_size_limit();
    runtime_->arguments = options_.arguments;
    runtime_->settings = options_.settings;
    runtime_->log_level = options_.log_level;
    runtime_->logs_json = options_.logs_json;
    runtime_->trusted_proxies = options_.trusted_proxies;
    runtime_->uses_forwarded_header = options_.uses_forwarded_header;
    runtime_->types = seams.types;
    runtime_->task_failures = std::make_shared<TaskFailures>(*runtime_);
    runtime_->names = names_.get();
    runtime_->grains = grains_.get();
    runtime_->grain_host = grains_.get();
    grains_->state_observer = seams.state_observer;
    runtime_->root_supervisors = roots_.get();
    groups_ = std::make_unique<Groups>(*runtime_);
    runtime_->groups = groups_.get();
}

Node::~Node()
{
    interrupts_.reset();
    stop();
    runtime_->task_failures->close(); // a simulated crash skips `stop`
    notify_network(*runtime_, &NodeNetwork::stop);
    if (runtime_->has_lost_threads()) {
        // The abandoned threads may still use these objects, so they are leaked on purpose.
        static_cast<void>(grains_.release());
        static_cast<void>(runtime_.release());
        static_cast<void>(admin_.release());
        static_cast<void>(std::make_unique<decltype(role_)>(std::move(role_)).release());
        static_cast<void>(groups_.release());
        static_cast<void>(names_.release());
        static_cast<void>(roots_.release());
        return;
    }
    // Grains can still be active after a crash or a shutdown that timed out. They must be destroyed
    // before their GrainHost.
    runtime_->grains = nullptr;
    runtime_->for_each_cell([this](Cell& cell) { runtime_->life().abandon(cell); });
}

ClusterMember& Node::join(Clock& clock)
{
    role_ = std::make_unique<ClusterMember>(options_, net_, clock, *grains_);
    runtime_->nodes = &member();
    runtime_->cluster_member = &member();
    grains_->routes = &member().placement();
    if (options_.ends_on_signals) {
        end_on_signals();
    }
    open_admin_port();
    member().start();
    start_reminder_scan(*grains_);
    start_backfills(*grains_);
    return member();
}

ClusterClient& Node::connect()
{
    role_ = std::make_unique<ClusterClient>(options_, net_, *grains_);
    return *role<ClusterClient>();
}

void Node::listen()
{
    role_ = std::make_unique<SingleGateway>(options_, *grains_);
    role<SingleGateway>()->listen();
}

void Node::open_admin_port()
{
    if ((options_.admin.empty() && !is_in_cluster()) || runtime_->executor() != nullptr) {
        return;
    }
    // This node is a service, whose workers must not wait for the reader of standard output.
    if (&runtime_->output() == &process_output()) {
        treat_standard_output_as_log();
    }
    admin_ = make_admin(options_, *grains_, role<ClusterMember>(), role<ClusterClient>());
    if (!options_.admin.empty()) {
        admin_->open_port();
    }
}

void Node::export_spans()
{
    if (otlp_ != nullptr) {
        span_export_ = std::make_unique<SpanExport>(*this, *otlp_);
    }
}

void Node::wait_until(std::function<bool()> const& holds, std::int64_t milliseconds)
{
    std::int64_t const limit = runtime_->elapsed_milliseconds() + milliseconds;
    while (!holds() && runtime_->elapsed_milliseconds() < limit) {
        runtime_->block_until([] { return false; }, runtime_->elapsed_milliseconds() + 2);
    }
}

void Node::stop_all_actors()
{
    stopped_ = true;
    bool const was_empty =
        is_in_cluster() && member().has_drained(); // a grain may still arrive later
    runtime_->begin_stopping();
    notify_network(*runtime_, &NodeNetwork::close_sockets);
    stop_actors(*runtime_);
    if (is_in_cluster()) { // the actors' last messages may still be waiting for a lookup
        wait_until([&] { return runtime_->is_idle() && (member().has_drained() || !was_empty); },
                   options_.shutdown.millis());
    }
}

// Returns when a shutdown that begins now stops waiting for the store.
Duration Node::end_of_drain() const
{
    return milliseconds(runtime_->elapsed_milliseconds()) + options_.cluster.drain -
           options_.cluster.drain_delay;
}

Duration Node::time_until(Duration instant) const
{
    return instant - milliseconds(runtime_->elapsed_milliseconds());
}

void Node::stop_programs(std::span<Node* const> nodes)
{
    std::vector<GrainHost*> hosts;
    for (Node* const node : nodes) {
        if (!node->stopped_) {
            node->stop_all_actors();
            hosts.push_back(node->grains_.get());
        }
    }
    if (!hosts.empty()) {
        deactivate_grains(hosts, nodes.front()->end_of_drain());
    }
    for (GrainHost* const host : hosts) {
        close_grains(*host);
        host->runtime().task_failures->close();
    }
}

void Node::drain(Duration give_up_at)
{
    member().begin_draining();
    // The time for stopping the actors counts towards --drain.
    Duration const left = time_until(give_up_at);
    wait_until([this] { return member().has_drained(); },
               std::max((left - options_.shutdown).millis(), left.millis() / 2));
    if (member().has_drained()) {
        return;
    }
    std::size_t const replies = member().peers().pending_replies();
    if (replies != 0) {
        runtime_->log().write(
            LogLevel::error,
            fmt::format("cluster: --drain is over, and callers on other nodes still wait for "
                        "replies through this node; their calls may fail with NodeLost. Increase "
                        "--drain. Pending replies: {}",
                        replies));
    }
    bool const has_children = member().peers().has_hosted_children();
    if (has_children) {
        runtime_->log().write(LogLevel::error,
                              "cluster: --drain is over, and children of other nodes still run "
                              "here; their supervisors will see them crash. Increase --drain");
    }
    bool const has_sessions = !member().sessions().may_leave();
    if (has_sessions) {
        runtime_->log().write(
            LogLevel::error,
            "cluster: --drain is over, and this node still has copies of "
            "sessions, which will have a single copy for a moment. Increase --drain");
    }
    if ((replies == 0 && !has_children && !has_sessions) || member().has_grains()) {
        runtime_->log().write(
            LogLevel::error,
            "cluster: --drain is over, and some grains have not migrated; messages "
            "that they cannot handle within --shutdown are lost. Increase --drain");
    }
}

// Returns false, and logs why, if work may have been lost.
bool Node::stop_as_member(Duration give_up_at)
{
    NodeId const first_id = member().member_id();
    drain(give_up_at);
    stop_all_actors();
    // Without a lease no grain can deactivate, because its last effects would be held back.
    wait_until([this] { return !member().has_grains_without_lease(); },
               time_until(give_up_at).millis());
    if (!member().has_grains_without_lease()) {
        std::array const hosts{grains_.get()};
        deactivate_grains(hosts, give_up_at);
        // Nodes that stop at the same time may still need the grains that live here.
        member().placement().is_leaving = true;
        deactivate_grains(hosts, give_up_at);
    }
    close_grains(*grains_);
    wait_until([this] { return runtime_->is_idle(); }, last_messages_time.millis());

    bool const was_evicted = member().member_id() != first_id;
    if (was_evicted) {
        runtime_->log().write(LogLevel::error,
                              "cluster: this node lost its membership while it was draining, so "
                              "the messages that were waiting for its grains are lost");
    }
    member().begin_leaving();
    wait_until([this] { return !member().is_member(); },
               std::max(time_until(give_up_at), min_leaving_time).millis());
    bool const has_left = !member().is_member();
    if (!has_left) {
        runtime_->log().write(LogLevel::error,
                              "cluster: --drain is over, and the store has not recorded that this "
                              "node has left; its grains are unavailable until it is evicted");
    }
    return has_left && !was_evicted;
}

void Node::stop_as_client(ClusterClient& client)
{
    stop_all_actors();
    // The runtime is idle once the nodes have acknowledged all messages.
    bool is_idle = false;
    wait_until([&] { return is_idle = runtime_->is_idle(); }, options_.shutdown.millis());
    has_lost_work_ = !is_idle;
    if (has_lost_work_) {
        runtime_->log().write(LogLevel::error, "client: --shutdown is over, and some messages have "
                                               "not reached a node; they are lost");
    }
    client.connector().close();
    wait_until([&] { return client.connector().is_closed(); }, last_messages_time.millis());
    client.disconnect();
}

void Node::stop_without_cluster(Duration give_up_at)
{
    SingleGateway* const listener = role<SingleGateway>();
    if (listener != nullptr) {
        listener->gateway().begin_draining();
        wait_until([&] { return listener->gateway().has_drained(); }, options_.shutdown.millis());
    }
    stop_all_actors();
    std::array const hosts{grains_.get()};
    deactivate_grains(hosts, give_up_at);
    close_grains(*grains_);
    if (listener != nullptr) {
        wait_until([this] { return runtime_->is_idle(); }, last_messages_time.millis());
        listener->disconnect();
    }
}

void Node::stop()
{
    if (stopped_) {
        return;
    }
    Duration const give_up_at = end_of_drain();
    if (is_in_cluster() && member().is_member()) {
        has_lost_work_ = !stop_as_member(give_up_at);
    } else if (ClusterClient* const client = role<ClusterClient>()) {
        stop_as_client(*client);
    } else {
        stop_without_cluster(give_up_at);
    }
    if (is_in_cluster()) {
        member().disconnect();
    }
    span_export_.reset();
    if (admin_) {
        admin_->close_port();
    }
    runtime_->stop_threads();
    runtime_->task_failures->close();
    finish_backtraces();
    grains_->close();
    if (abandon_unstored_work(*grains_)) {
        has_lost_work_ = true;
    }
}

void Node::end_on_signals()
{
    if (interrupts_ != nullptr) {
        return;
    }
    report_exhausted_stacks(&describe_actor, &describe_message);
    interrupts_ = std::make_unique<Interrupts>(
        [this, cluster = role<ClusterMember>()] {
            if (cluster != nullptr) {
                cluster->request_end();
            } else {
                runtime_->request_end();
            }
        },
        [this] { print_tree(); });
}

std::string Node::tree()
{
    return describe_actors(*runtime_);
}

void Node::print_tree()
{
    runtime_->output().error(tree());
}

} // namespace janus::detail
