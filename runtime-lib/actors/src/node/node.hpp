#pragma once
// Node owns the runtime and the modules of one node, and `ActorSystem` is its public interface. A
// process may contain several nodes, each with its own seams. Call it from threads that do not
// belong to it.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/task.hpp>

#include "message/runtime.hpp"
#include "node/component.hpp"
#include "node/node_module.hpp"

namespace janus::detail {

class Interrupts;
class NameRegistry;
class RootSupervisors;

class Node {
public:
    /// Says whether modules may read environment variables, such as those that turn tracing on.
    enum class Environment : std::uint8_t { ignored, read };

    /// Makes a node that can run actors, with a module for each of `components` that offers one.
    /// Throws ComponentError if the options need another component.
    Node(Options options, Seams seams, Environment environment = Environment::ignored,
         std::span<Component const> components = linked_components());
    /// Calls `stop` first.
    ~Node();
    Node(Node const&) = delete;
    Node& operator=(Node const&) = delete;

    /// Starts the remaining stages up to and including `last`. Throws ClusterError and StoreError.
    void start(NodeStage last);
    /// Ends the start of the node, unless the node has been asked to end. Any thread may call it.
    void begin_serving();
    /// Drains the node if it has been asked to end. `cluster.run()` and servers await this before
    /// they return, so that the grains leave while the actors of `main` are still running.
    Task<> drain_if_ending();
    /// Drains the node and stops its stages. Further calls do nothing.
    void stop();
    /// For simulations: stops the stages down to and including `last`, without a drain, and makes
    /// `stop` do nothing.
    void stop_only(NodeStage last);
    /// For simulations: asks the node to end and enables `drain_if_ending`, which otherwise does
    /// nothing, because a simulation that is over stops its nodes without a drain.
    void simulate_signal();
    /// For simulations: makes the destructor skip the orderly shutdown.
    void crash() noexcept { stopped_ = true; }
    bool has_stopped() const noexcept { return stopped_; }
    /// Returns whether `stop` had to discard changes or messages, or could not leave the cluster.
    bool has_lost_work() const noexcept { return has_lost_work_; }
    void end_on_signals();

    Options const& options() const noexcept { return options_; }
    /// Returns the seams, whose log is never null.
    Seams const& seams() const noexcept { return seams_; }
    bool is_simulated() const noexcept { return seams_.executor != nullptr; }
    bool reads_environment() const noexcept { return environment_ == Environment::read; }
    Runtime& runtime() noexcept { return *runtime_; }
    std::string tree();
    void print_tree();

    // -- for modules
    /// Replaces what SIGINT and SIGTERM do. Call it before `end_on_signals`.
    void set_end_request(std::function<void()> request) { request_end_ = std::move(request); }
    void record_lost_work() noexcept { has_lost_work_ = true; }
    /// Returns when the shutdown stops waiting, as a time since the runtime started. Before the
    /// drain, it is that of a shutdown that begins now.
    Duration end_of_drain() const;
    /// Returns the time until `end_of_drain`, which may be negative.
    Duration drain_time_left() const;
    /// Returns how long the next step of the shutdown may wait. That leaves a fifth of
    /// `drain_time_left` to the later steps, but is at least a second.
    Duration time_for_stop_step() const;
    /// Blocks until `holds` returns true or `timeout` has passed.
    void wait_until(std::function<bool()> const& holds, Duration timeout);

private:
    // The modules are destroyed in the reverse order of their construction.
    struct Modules {
        ~Modules();
        std::vector<std::unique_ptr<NodeModule>> list;
    };

    // Either a worker or the thread that stops the node begins the drain.
    struct Drain {
        Lock stop_lock;                                  // makes a second `stop` wait for the first
        Lock lock;                                       // is also held while its end is set
        std::map<NodeModule const*, Duration> deadlines; // of the modules that have begun
        bool is_simulated = false;                       // see `simulate_signal`
    };

    Duration time_to_drain(NodeModule& module);
    void drain(NodeModule& module);
    void stop_stage(NodeStage stage);

    Options options_;
    Seams seams_;
    Environment const environment_;
    std::unique_ptr<Log> log_; // null if the caller's seams provide a log
    std::unique_ptr<RootSupervisors> roots_;
    std::unique_ptr<NameRegistry> names_;
    Modules modules_;
    std::unique_ptr<Runtime> runtime_;
    std::unique_ptr<WatchThread> handler_scan_;
    std::function<void()> request_end_;
    std::unique_ptr<Interrupts> interrupts_;
    int started_stages_ = 0;
    Drain drain_;
    std::optional<Duration> end_of_drain_; // set when the drain begins
    bool stopped_ = false;
    bool has_lost_work_ = false;
};

} // namespace janus::detail
