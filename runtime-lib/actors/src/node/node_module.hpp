#pragma once
// NodeModule is the part that a component adds to each node.

#include <cstdint>
#include <string>
#include <vector>

#include <janus/values/time_values.hpp>

#include "message/runtime.hpp"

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
    /// Only `run_program` starts this stage, just before `main`.
    main,
};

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

    /// Is called when a node that did not serve from its start begins to serve.
    virtual void begin_serving() {}
    /// Begins to hand work over to other nodes, once and before any stage stops. Returns for how
    /// long the node should wait until `has_drained`.
    virtual Duration begin_draining() { return {}; }
    virtual bool has_drained() { return true; }
    /// Returns whether the drain has got so far that `main` may stop what the module's work uses.
    virtual bool may_end_main() { return has_drained(); }
    /// Returns an error for the log about each thing that has kept the module from draining in
    /// time.
    virtual std::vector<std::string> drain_problems() { return {}; }
};

} // namespace janus::detail
