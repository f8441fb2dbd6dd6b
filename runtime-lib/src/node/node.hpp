#pragma once
// Node owns all components of one node, and `ActorSystem` is its public interface. A process may
// contain several nodes, each with its own seams. Call it from threads that do not belong to it.

#include <memory>
#include <span>
#include <string>

#include <janus/options.hpp>
#include <janus/seams.hpp>

#include "grain/grain_host.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class AdminServer;
class ClusterMember;
class Groups;
class Interrupts;
class NameRegistry;
class RootSupervisors;
class SpanExport;
struct OtlpSettings;

class Node {
public:
    /// Says whether a node reads the `OTEL_*` variables, which may turn tracing on.
    enum class Tracing : std::uint8_t { off, by_environment };

    Node(Options options, Seams seams, Tracing tracing = Tracing::off);
    // Calls `stop` first.
    ~Node();
    Node(Node const&) = delete;
    Node& operator=(Node const&) = delete;

    // Starts joining the cluster that the options name, and measures leases on `clock`. Call it
    // once, before the node has any grains. Throws ClusterError and StoreError.
    ClusterMember& join(Clock& clock);
    void end_on_signals();
    /// Opens the port of `--admin`, if the options name one and this is not a simulation. `join`
    /// calls it for a member of a cluster. Throws ClusterError.
    void open_admin_port();
    /// Starts to export spans if the node is tracing. Call it once the node has its name.
    void export_spans();
    void stop();
    // Returns whether `stop` had to discard changes or messages, or could not leave the cluster.
    bool has_lost_work() const { return has_lost_work_; }
    /// For simulations: ends the actors and grains of all these nodes, which stay members.
    static void stop_programs(std::span<Node* const> nodes);
    // For simulations: makes the destructor skip the orderly shutdown.
    void crash() noexcept { stopped_ = true; }

    Options const& options() const noexcept { return options_; }
    Runtime& runtime() noexcept { return *runtime_; }
    GrainHost& grains() noexcept { return *grains_; }
    std::string tree();
    void print_tree();

private:
    Duration end_of_drain() const;
    Duration time_until(Duration instant) const;
    bool stop_as_member(Duration give_up_at);
    void drain(Duration give_up_at);
    void stop_all_actors();
    void wait_until(std::function<bool()> const& holds, std::int64_t milliseconds);

    Options options_;
    Net* const net_;
    std::unique_ptr<Log> log_;           // null if the seams provide a log
    std::unique_ptr<OtlpSettings> otlp_; // null unless the node is tracing
    std::unique_ptr<RootSupervisors> roots_;
    std::unique_ptr<NameRegistry> names_;
    std::unique_ptr<Groups> groups_;
    std::unique_ptr<ClusterMember> cluster_; // null without --cluster
    std::unique_ptr<Runtime> runtime_;
    std::unique_ptr<GrainHost> grains_;
    std::unique_ptr<Interrupts> interrupts_;
    std::unique_ptr<AdminServer> admin_; // null without --admin
    std::unique_ptr<SpanExport> span_export_;
    bool stopped_ = false;
    bool has_lost_work_ = false;
};

} // namespace janus::detail
