#pragma once
// The `sim` module of Janus, with which a test controls the nodes of a simulated cluster. Await the
// tasks in an actor, a task or `main`. Every function except `is_running` panics outside a
// simulation, and panics if no node has ever had the given name. `where` locates such a panic.

#include <functional>
#include <memory>
#include <source_location>
#include <string>
#include <type_traits>
#include <utility>

#include <janus/detail/values/components.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/error.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/task.hpp>

namespace janus {

namespace detail {

// A function that runs on another simulated node.
class NodeFunction {
public:
    virtual ~NodeFunction() = default;
    virtual Task<> run() = 0;

    // `run` sets these if it has produced a value, which may refer to actors of its node.
    void* value = nullptr;
    WireType const* type = nullptr;
};

template <class F> class NodeFunctionOf final : public NodeFunction {
public:
    using Returned = TaskValue<std::invoke_result_t<F&>>;

    explicit NodeFunctionOf(F function) : function_(std::move(function)) {}

    Task<> run() override
    {
        auto running = function_();
        Returned returned = co_await running;
        result.emplace(std::move(returned));
        if constexpr (!std::is_same_v<typename Returned::value_type, Unit>) {
            if (result->is_ok()) {
                value = &**result;
                type = &wire_type<typename Returned::value_type>;
            }
        }
    }

    Option<Returned> result;

private:
    F function_;
};

// Runs the function on the node, and makes its value valid on the caller's node. Returns false if
// the node ends before the function does.
JANUS_NEEDS_SIM Task<bool> run_on_node(String node, std::shared_ptr<NodeFunction> function,
                                       std::source_location where);

} // namespace detail

/// Returns whether the program runs in the simulator.
JANUS_NEEDS_SIM bool sim_is_running();

/// Runs `function` on `node` and returns its result, even if that node is cut off. The function
/// takes no arguments, returns a `Task<Result<T, Error>>`, and must not capture references to
/// actors. Fails with `NodeLost` if the node ends first. A panic is passed on to the caller.
template <class F>
Task<typename detail::NodeFunctionOf<F>::Returned> sim_on(
    String node, F function, std::source_location where = std::source_location::current())
{
    auto const call = std::make_shared<detail::NodeFunctionOf<F>>(std::move(function));
    Task<bool> running = detail::run_on_node(std::move(node), call, where);
    bool const has_returned = co_await running;
    if (!has_returned) {
        co_return Error(AskError{AskError::NodeLost{}});
    }
    co_return std::move(*call->result);
}

/// Ends the process of `node` at once, unless it has already ended. Panics for the first node.
JANUS_NEEDS_SIM Task<> sim_kill(String node,
                                std::source_location where = std::source_location::current());

/// Shuts `node` down gracefully, and waits until it has ended. Panics for the first node.
JANUS_NEEDS_SIM Task<> sim_drain(String node,
                                 std::source_location where = std::source_location::current());

/// Cuts all links between `nodes` and the other nodes. With `from_store`, `nodes` lose the store
/// too.
JANUS_NEEDS_SIM Task<> sim_partition(List<String> nodes, bool from_store = false,
                                     std::source_location where = std::source_location::current());

/// Ends all partitions, and waits until the living nodes agree that exactly they are members.
JANUS_NEEDS_SIM Task<> sim_heal(std::source_location where = std::source_location::current());

/// Starts a node, waits until it is a member or has ended, and returns its name. The node has the
/// capabilities in `offers`, or all capabilities if that list is empty.
JANUS_NEEDS_SIM Task<String> sim_add_node(
    List<String> offers = {}, std::source_location where = std::source_location::current());

/// Waits until no committed post is pending, including the posts that their handlers make. A post
/// is pending until its handler or `on_returned` has committed, or until it is a dead letter.
JANUS_NEEDS_SIM Task<> sim_wait_for_posts(
    std::source_location where = std::source_location::current());

} // namespace janus
