#pragma once
// Actors and a supervisor for the tests of actors on other nodes, and the workload that uses them.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <janus/remote.hpp>

#include "../tools/sim/sample_cluster.hpp"

namespace remote_test {

using wire_sample::PortMsg;

// What the workers of all nodes have done in the current run.
struct Record {
    struct Incarnation {
        std::string name;
        std::string node;
    };
    std::map<void const*, Incarnation> alive;
    std::map<std::int64_t, int> handled; // how often each number was received
    std::vector<std::string> events;     // such as "start a" and "stop a shutdown"
    std::string problem;
    std::function<void()> before_crash; // runs in the turn of the worker

    // Returns the node of each living incarnation of the worker.
    std::vector<std::string> nodes_of(std::string const& name) const;
};
extern Record record;

// Replies to `Count` with twice the number, which must be greater than the one before. The numbers
// below are commands.
class Worker {
public:
    static constexpr std::int64_t crash = -1;
    static constexpr std::int64_t pause = -2; // takes one second
    static constexpr std::int64_t wait = -3;  // waits one second for a reply

    explicit Worker(janus::String const& name);
    ~Worker() { record.alive.erase(this); }
    Worker(Worker const&) = delete;

    void on_start();
    void on_stop(janus::ExitReason const& reason);
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox);

private:
    std::string const name_;
    std::int64_t last_ = 0;
};

// A worker that needs a node with a GPU.
struct GpuWorker : Worker {
    using Worker::Worker;
};

// A supervisor whose rules are given as values.
class Team final : public janus::Supervisor {
public:
    Team(janus::List<janus::ChildSpec> children, janus::Strategy strategy,
         std::int64_t max_restarts)
        : children_(std::move(children)), strategy_(strategy), max_restarts_(max_restarts)
    {}

    janus::Strategy strategy() const override { return strategy_; }
    janus::Intensity intensity() const override { return {max_restarts_, janus::seconds(30)}; }
    janus::Backoff backoff() const override
    {
        return janus::Backoff::exponential(janus::milliseconds(50), janus::seconds(1));
    }
    janus::List<janus::ChildSpec> children() const override { return children_; }

private:
    janus::List<janus::ChildSpec> const children_;
    janus::Strategy const strategy_;
    std::int64_t const max_restarts_;
};

// Runs supervisors with remote children on two nodes, under the faults that the seed chooses.
// Returns the first problem, or an empty string. Besides the invariants of every program, it is a
// problem if a message is handled twice or out of order, if one is lost although no node was, or if
// a child does not have exactly one responsive incarnation after the faults have ended.
std::string run_remote_children(std::uint64_t seed,
                                std::optional<janus::detail::PlantedBug> planted = {},
                                std::vector<std::string>* log = nullptr);

} // namespace remote_test

template <> struct janus::actor_traits<remote_test::Worker> {
    using message = wire_sample::PortMsg;
    using parameters = std::tuple<janus::String>;
    static constexpr std::string_view name = "remote_test.Worker";
    static constexpr janus::MailboxOptions mailbox{.capacity = 64};
};
template <> struct janus::actor_traits<remote_test::GpuWorker> {
    using message = wire_sample::PortMsg;
    using parameters = std::tuple<janus::String>;
    static constexpr std::string_view name = "remote_test.GpuWorker";
    static constexpr std::array<std::string_view, 1> requires_capabilities{"gpu"};
};
template <> struct janus::actor_traits<remote_test::Team> {
    static constexpr std::string_view name = "remote_test.Team";
};
