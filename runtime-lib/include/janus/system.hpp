#pragma once
// ActorSystem: the actors of one node, for hand-written C++. It starts its threads when it is made
// and stops every actor in reverse order of starting when it is stopped or destroyed. All members
// may be called on any thread that is not one of its own.

#include <memory>
#include <string_view>
#include <tuple>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/message/observing.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/grain.hpp>
#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/spawn.hpp>
#include <janus/supervisor.hpp>
#include <janus/task.hpp>

namespace janus {

namespace detail {

class Node;

} // namespace detail

class ActorSystem {
public:
    // With `options.cluster` it waits until it is a member; throws ClusterError and StoreError.
    // It also throws ClusterError if it cannot listen on `options.admin`.
    explicit ActorSystem(Options options = {}, Seams seams = {});
    ~ActorSystem();
    ActorSystem(ActorSystem const&) = delete;
    ActorSystem& operator=(ActorSystem const&) = delete;

    template <ActorClass T, class... Arguments> auto spawn(Arguments&&... arguments)
    {
        return detail::spawn_in<T>(runtime(), std::forward<Arguments>(arguments)...);
    }

    // A root supervisor; blocks until its children have started. One whose children did not start
    // is not alive.
    template <class S, class... Arguments> SupervisorRef start(Arguments&&... arguments)
    {
        std::tuple<std::decay_t<Arguments>...> kept(std::forward<Arguments>(arguments)...);
        return run([kept = std::move(kept)]() -> Task<SupervisorRef> {
            return detail::start_and_wait(
                std::apply(
                    [](auto const&... parts) -> std::unique_ptr<Supervisor> {
                        return std::make_unique<S>(parts...);
                    },
                    kept),
                actor_traits<S>::name);
        });
    }

    // A grain by its key; its first message activates it.
    template <class T, class... Parts> auto grain(Parts&&... parts)
    {
        return detail::grain_in<T>(runtime(), std::forward<Parts>(parts)...);
    }

    // Runs a function on the system, as `main` of a generated program runs, and yields what it
    // returns; a task is awaited. Blocks. An exception that leaves it is thrown again here.
    template <class F> auto run(F function)
    {
        return detail::run_on(runtime(), std::move(function));
    }

    // From now on SIGINT and SIGTERM end `cluster::run()`; a function under `run` that is elsewhere
    // is ended, and `run` throws EscapedError with `Cancelled`. A second signal ends the process.
    // SIGUSR1 prints the tree, and an exhausted stack is reported before the process dies of it.
    void end_on_signals();
    // Stops every actor, the youngest first; each has the time of `--shutdown` for what is queued
    // and for its on_stop. In a cluster its grains move away first. Idempotent.
    void stop();
    // All there is: supervisors with their children, then other actors, each with its state, one a
    // line. `print_tree` writes that to standard error.
    String tree() const;
    void print_tree() const;
    // Nothing unless `Options::observe` is set, and once the actor is gone.
    Option<ActorCounts> counts(Pid actor) const;
    // 1 once a root supervisor has given up, else 0.
    int exit_code() const;
    // After `stop`: some actor did not end its turn. Its thread may still use whatever there is.
    bool has_lost_threads() const;

    Options const& options() const;
    detail::Runtime& runtime();
    detail::Node& node() { return *node_; }

private:
    std::unique_ptr<detail::Node> node_;
};

} // namespace janus
