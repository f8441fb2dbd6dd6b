#pragma once
// Node owns all components of one node, and `ActorSystem` is its public interface. A process may
// contain several nodes, each with its own seams. Call it from threads that do not belong to it.

#include <memory>
#include <span>
#include <string>
#include <variant>

#include <janus/options.hpp>
#include <janus/seams.hpp>

#include "grain/grain_host.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class Admin;
class ClusterClient;
class ClusterMember;
class Groups;
class Interrupts;
class NameRegistry;
class RootSupervisors;
class SingleGateway;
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
    /// Makes this process a client of the nodes that the options name, instead of calling `join`.
    /// Throws ClusterError.
    ClusterClient& connect();
    /// Lets clients reach this node although it is in no cluster. Throws ClusterError.
    void listen();
    void end_on_signals();
    /// Opens the port of `--admin`, if the options name one and this is not a simulation. `join`
    /// calls it, after which a member also reports to the dashboards of others. Throws
    /// ClusterError.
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
    // Returns null if the node has another role.
    template <class Role> Role* role() const noexcept
    {
        auto const* const held = std::get_if<std::unique_ptr<Role>>(&role_);
        return held != nullptr ? held->get() : nullptr;
    }
    bool is_in_cluster() const noexcept { return role<ClusterMember>() != nullptr; }
    ClusterMember& member() const { return *std::get<std::unique_ptr<ClusterMember>>(role_); }

    Duration end_of_drain() const;
    Duration time_until(Duration instant) const;
    bool stop_as_member(Duration give_up_at);
    void stop_as_client(ClusterClient& client);
    void stop_without_cluster(Duration give_up_at);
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
    // A node is alone, a member (--cluster), a client (--connect), or alone with clients
    // (--listen).
    std::variant<std::monostate, std::unique_ptr<ClusterMember>, std::unique_ptr<ClusterClient>,
                 std::unique_ptr<SingleGateway>>
        role_;
    std::unique_ptr<Admin> admin_; // null without --admin and --cluster, and in a simulation
    std::unique_ptr<Runtime> runtime_;
    std::unique_ptr<GrainHost> grains_;
    std::unique_ptr<Interrupts> interrupts_;
    std::unique_ptr<SpanExport> span_export_;
    bool stopped_ = false;
    bool has_lost_work_ = false;
};

} // namespace janus::detail
