#pragma once
// A node, the stages in which it starts and stops, and the modules that components add to it.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <janus/detail/message/body.hpp>
#include <janus/detail/node/readiness.hpp>
#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>

#include "message/runtime.hpp"
#include "node/component.hpp"

namespace janus::detail {

/// The stages in the life of a node, which start in this order and stop in reverse. A stage starts
/// with the node's own step, and continues with the modules of the lowest components.
enum class NodeStage : std::uint8_t {
    // These stages start in the node's constructor, and stop in its destructor, even after a
    // simulated crash.

    /// The objects that actors use. It stops after all actors have been destroyed, while the
    /// runtime still exists. It never stops if the node has lost a thread.
    objects,
    /// Threads that wake actors from outside.
    io,

    // The remaining stages start in `Node::start`, which a private node skips, and stop in
    // `Node::stop`.

    /// What must last until the workers have ended, such as the store.
    storage,
    /// The node's own step at the stop ends the workers.
    workers,
    /// The node takes its role among other nodes, but does not accept them yet.
    role,
    /// The node's own step installs the signal handlers. Modules begin to report on the node.
    monitoring,
    /// The links to other nodes.
    links,
    /// What serves the program's actors and must therefore outlast them, such as grains.
    services,
    /// Stopping this stage waits for the last messages of the actors.
    delivery,
    /// The node's own step at the stop ends the program's actors.
    actors,
    /// Starting this stage waits until the node can do its work. The node's own step at the stop
    /// marks the runtime as stopping.
    ready,
    /// Opens the store. It starts just before `main`, or at once if the options name a store.
    main,
};

/// NodeModule is the part that a component adds to each node.
/// A node calls its modules on the thread that starts or stops it. A module is constructed before
/// the node's runtime, and is destroyed after the runtime and the modules of higher components.
class NodeModule {
public:
    virtual ~NodeModule() = default;

    /// Changes the settings with which the runtime is about to be constructed.
    virtual void configure(Runtime::Settings&) {}
    /// Starts what belongs to the stage. An exception ends the start of the node.
    virtual void start(NodeStage) {}
    /// Stops what belongs to the stage. It is also called for the stages that have not started.
    virtual void stop(NodeStage) {}

    // A worker may call the next four functions too.

    /// Called when a node that did not serve from its start begins to serve.
    virtual void begin_serving() {}
    /// Begins to hand work over to other nodes, once and before any stage stops. Returns for how
    /// long the node should wait until `has_drained`.
    virtual Duration begin_draining() { return {}; }
    virtual bool has_drained() { return true; }
    /// Returns whether the drain has progressed so far that `main` may stop what the module's work
    /// uses.
    virtual bool may_end_main() { return has_drained(); }
    /// Returns an error for the log about each thing that has kept the module from draining in
    /// time.
    virtual std::vector<std::string> drain_problems() { return {}; }
};

class Interrupts;
struct NameRegistry;
class RootSupervisors;

// Node owns the runtime and the modules of one node, and starts and stops them in stages.
// `ActorSystem` is its public interface. A process may contain several nodes, each with its own
// seams. Call a node from threads that do not belong to it.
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
    /// Implements `ActorSystem::end_on_signals`. Further calls do nothing.
    void end_on_signals();

    Options const& options() const noexcept { return options_; }
    /// Returns the seams, whose log is never null.
    Seams const& seams() const noexcept { return seams_; }
    bool is_simulated() const noexcept { return seams_.executor != nullptr; }
    bool reads_environment() const noexcept { return environment_ == Environment::read; }
    Runtime& runtime() noexcept { return *runtime_; }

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
        Lock lock;                                       // guards `deadlines` and `end_of_drain_`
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
    // A worker may begin the drain while the main thread asks for its end. The time is written
    // once, before the flag.
    Duration end_of_drain_;
    std::atomic<bool> has_drain_begun_{false};
    bool stopped_ = false;
    bool has_lost_work_ = false;
};

/// Work that waits for the end of the start checks for it this often.
inline constexpr Duration startup_poll_interval = milliseconds(50);

/// Runs a service of the runtime, which is neither listed nor stopped with the program's actors.
void start_service(Runtime& runtime, std::unique_ptr<Body> service);

/// Logs the grains that are still active at the end of a shutdown, if there are any.
void report_unfinished_grains(Runtime& runtime);

/// Waits until the node serves or stops, but at most for `limit`.
Task<> wait_while_starting(Runtime& runtime, Duration limit);

/// Returns the options of a node that has one worker and stores nothing. The admin port and the
/// exporter of spans each run on such a private node, so that they keep working while the workers
/// of the observed node are stuck.
inline Options private_node_options()
{
    Options options;
    options.workers = 1;
    options.store = "memory";
    options.shutdown = milliseconds(100); // an unfinished HTTP request must not delay the exit
    return options;
}

} // namespace janus::detail
