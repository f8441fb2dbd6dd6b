// Implements the `sim` module, with which a test controls the nodes of its world.

#include <janus/sim.hpp>

#include <fmt/format.h>
#include <janus/cluster.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/spawn.hpp>

#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "peer/peer_directory.hpp"
#include "peer/peers.hpp"
#include "sim/world.hpp"
#include "wire/value_codec.hpp"

namespace janus {

namespace detail {

namespace {

// The simulator's own time limit ends a wait, so the timeout of a reply must never do so.
constexpr Duration unlimited_wait = days(100 * 365);
constexpr Duration node_poll_interval = milliseconds(10);

World* current_world()
{
    auto const* const executor = dynamic_cast<SimExecutor*>(current_runtime().executor());
    return executor == nullptr ? nullptr : executor->world;
}

Task<> poll_until(std::function<bool()> condition)
{
    while (!condition()) {
        auto sleeping = sleep(node_poll_interval);
        co_await sleeping;
    }
}

// A post leaves its sender's row only after the commit of its handler or of `on_returned`. That
// commit stores the posts which the handler has made, so a chain of posts shows no gap in the rows.
bool has_pending_posts(World& world)
{
    return std::ranges::any_of(world.rows(), [](auto const& entry) {
        if (!entry.second.next_reminder.is_set()) {
            return false; // a row with pending posts is always due for their recovery
        }
        StoreRow row = entry.second;
        return !load_posts(row).unwrap_or(StoredPosts()).outbox.is_empty();
    });
}

} // namespace

// One call of a function of the `sim` module. It checks the call's arguments, and names the
// function and its location when one of them is wrong.
class SimCall {
public:
    SimCall(std::string_view name, std::source_location where)
        : name_(name), where_(where), world_(current_world())
    {
        if (world_ == nullptr) {
            refuse("works only in the simulator; run `janusc test --sim --nodes 3`, or skip this "
                   "code unless `sim.is_running()`");
        }
    }

    World& world() const { return *world_; }

    [[noreturn]] void refuse(std::string_view reason) const
    {
        panic("", fmt::format("`sim.{}` {}", name_, reason), where_);
    }

    void require_cluster() const
    {
        if (world_->size() == 1) {
            refuse("needs a simulated cluster; add an option such as `--nodes 3`");
        }
    }

    std::size_t number_of(String const& node) const
    {
        if (node == cluster::here() && world_->size() == 1) {
            return 0;
        }
        require_cluster();
        for (std::size_t number = 0; number < world_->size(); ++number) {
            if (World::name_of(number) == node.view()) {
                return number;
            }
        }
        refuse(fmt::format("knows no node '{}'; the nodes are {} to {}", node.view(),
                           World::name_of(0), World::name_of(world_->size() - 1)));
    }

    // Returns the number of a node that the test may end.
    std::size_t number_of_victim(String const& node) const
    {
        require_cluster();
        std::size_t const number = number_of(node);
        if (number == 0) {
            refuse(fmt::format("cannot end {}, because that node runs the test", node.view()));
        }
        return number;
    }

    bool is_living(std::size_t number) const
    {
        return std::ranges::count(world_->living(), number) != 0;
    }

    // Runs `action` between two turns, because a node cannot be changed while an actor is running.
    Task<> change_world(std::string description, std::function<void()> action) const
    {
        Reply<void> const done = Reply<void>::create();
        world_->after({}, [world = world_, done, description, action] {
            world->log().write(LogLevel::info, "test: " + description);
            action();
            done.send();
        });
        auto waiting = done.wait(unlimited_wait);
        Result<void> const outcome = co_await waiting;
        if (outcome.is_error()) {
            throw Cancelled(where_);
        }
    }

private:
    std::string_view const name_;
    std::source_location const where_;
    World* const world_;
};

// Carries the outcome of a NodeFunction to its caller. The value is encoded and decoded like a
// message, because a reference to an actor is only valid on the node that holds it.
struct NodeFunctionRun {
    std::shared_ptr<NodeFunction> function;
    SimCall call;
    std::size_t node;
    NodeId caller_id;
    PeerHandle no_peer{}; // the value does not cross a link
    std::string encoded_value{};
    std::exception_ptr failure{};

    bool has_value_to_encode() const
    {
        return function->value != nullptr && call.world().size() > 1;
    }

    void encode_value()
    {
        PeerReferences references(call.world().peers(node), caller_id, no_peer);
        ValueWriter writer(references);
        writer.field("#1", function->value, *function->type);
        if (writer.failed() || !writer.take_calls().empty()) {
            call.refuse(fmt::format("cannot return a value that {}",
                                    writer.failed() ? writer.reason() : "holds a `Reply`"));
        }
        encoded_value = writer.take_bytes();
    }

    void decode_value(std::size_t caller) const
    {
        PeerReferences references(call.world().peers(caller), caller_id, no_peer);
        ValueReader reader(encoded_value, references);
        reader.field("#1", function->value, *function->type);
        if (reader.failed()) {
            call.refuse(fmt::format("cannot return its value: {}", reader.reason()));
        }
    }
};

namespace {

// If the node ends, this coroutine is destroyed, and `done` fails because it is dropped.
Behaviour run_node_function(std::shared_ptr<NodeFunctionRun> run, Reply<void> done)
{
    try {
        Task<> running = run->function->run();
        co_await running;
        if (run->has_value_to_encode()) {
            run->encode_value();
        }
    } catch (Cancelled const&) {
        if (run->call.world().is_shutting_down(run->node)) {
            co_return; // the shutdown cancels the function, as it would cancel `main`
        }
        run->failure = std::current_exception();
    } catch (...) {
        run->failure = std::current_exception();
    }
    done.send();
}

} // namespace

Task<bool> run_on_node(String node, std::shared_ptr<NodeFunction> function,
                       std::source_location where)
{
    SimCall const call("on", where);
    std::size_t const number = call.number_of(node);
    if (!call.is_living(number)) {
        co_return false;
    }
    NodeDirectory* const nodes = current_runtime().nodes;
    auto const run = std::make_shared<NodeFunctionRun>(NodeFunctionRun{
        std::move(function), call, number, nodes != nullptr ? nodes->home_of({}) : 0});
    Reply<void> const done = Reply<void>::create();
    start_function(call.world().node(number).runtime(), run_node_function(run, done), false);
    auto waiting = done.wait(unlimited_wait);
    Result<void> const outcome = co_await waiting;
    if (outcome.is_error()) {
        if (call.is_living(number) && !call.world().is_shutting_down(number)) {
            throw Cancelled(where);
        }
        co_return false;
    }
    if (run->failure) {
        std::rethrow_exception(run->failure);
    }
    if (run->has_value_to_encode()) {
        run->decode_value(call.number_of(cluster::here()));
    }
    co_return true;
}

} // namespace detail

bool sim_is_running()
{
    return detail::current_world() != nullptr;
}

Task<> sim_kill(String node, std::source_location where)
{
    detail::SimCall const call("kill", where);
    std::size_t const number = call.number_of_victim(node);
    Task<> killing = call.change_world(node.to_std() + " is killed", [call, number] {
        if (call.is_living(number)) {
            call.world().crash(number);
        }
    });
    co_await killing;
}

Task<> sim_drain(String node, std::source_location where)
{
    detail::SimCall const call("drain", where);
    std::size_t const number = call.number_of_victim(node);
    Task<> beginning = call.change_world(node.to_std() + " drains", [call, number] {
        if (call.is_living(number)) {
            call.world().drain(number);
        }
    });
    co_await beginning;
    Task<> ending = detail::poll_until([&] { return !call.is_living(number); });
    co_await ending;
}

Task<> sim_partition(List<String> nodes, bool from_store, std::source_location where)
{
    detail::SimCall const call("partition", where);
    call.require_cluster();
    std::set<std::size_t> side;
    for (String const& node : nodes) {
        side.insert(call.number_of(node));
    }
    std::function<void()> const cut_off = [&world = call.world(), side, from_store] {
        for (std::size_t const inside : side) {
            for (std::size_t const other : world.living()) {
                if (!side.contains(other)) {
                    world.cut(inside, other);
                    world.cut(other, inside);
                }
            }
            if (from_store) {
                world.store().cut(inside);
            }
        }
    };
    Task<> cutting = call.change_world(fmt::format("{} cannot reach the other nodes{}",
                                                   nodes.join(" and ").view(),
                                                   from_store ? " or the store" : ""),
                                       cut_off);
    co_await cutting;
}

Task<> sim_heal(std::source_location where)
{
    detail::SimCall const call("heal", where);
    call.require_cluster();
    Task<> healing = call.change_world("all partitions end", [call] { call.world().heal(); });
    co_await healing;
    Task<> agreeing = detail::poll_until([&] { return call.world().is_stable(); });
    co_await agreeing;
}

Task<String> sim_add_node(List<String> offers, std::source_location where)
{
    detail::SimCall const call("add_node", where);
    call.require_cluster();
    // The number is shared, because the action still runs if the caller is cancelled.
    auto const number = std::make_shared<std::size_t>();
    Task<> starting = call.change_world("another node starts", [call, offers, number] {
        *number = call.world().start_another(offers);
    });
    co_await starting;
    String const name(detail::World::name_of(*number));
    Task<> joining = detail::poll_until(
        [&] { return !call.is_living(*number) || cluster::nodes().contains(name); });
    co_await joining;
    co_return name;
}

Task<> sim_wait_for_posts(std::source_location where)
{
    detail::SimCall const call("wait_for_posts", where);
    Task<> waiting = detail::poll_until([&] { return !detail::has_pending_posts(call.world()); });
    co_await waiting;
}

} // namespace janus
