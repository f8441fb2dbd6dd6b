// Tests `spawn_on` and `child_on` in simulated clusters. Every supervisor in these tests is also
// compared with the reference model.

#include <cstring>

#include <catch2.hpp>

#include "message/runtime.hpp"
#include "peer/cluster_bugs.hpp"
#include "remote_workers.hpp"

namespace remote_test {

// Replies with 1 as soon as it starts.
class Job : public world_test::Port {
public:
    explicit Job(janus::Reply<std::int64_t> reply) { reply.send(1); }
};

} // namespace remote_test

template <> struct janus::actor_traits<remote_test::Job> {
    using message = wire_sample::PortMsg;
    using parameters = std::tuple<janus::Reply<std::int64_t>>;
    static constexpr std::string_view name = "remote_test.Job";
};

namespace remote_test {

namespace {

using janus::NodeChoice;
using janus::seconds;
using Names = std::vector<std::string>;
using WorkerRef = janus::ActorRef<PortMsg>;

janus::ChildSpec worker_on(NodeChoice node, char const* name)
{
    return janus::child_on<Worker>(std::move(node), name, name);
}

janus::Task<> start_team(janus::SupervisorRef& team, janus::List<janus::ChildSpec> children,
                         janus::Strategy strategy, std::int64_t max_restarts)
{
    auto starting = janus::start<Team>(children, strategy, max_restarts);
    team = co_await starting;
}

template <class Awaitable> janus::Task<> await_made(std::function<Awaitable()> make)
{
    auto waiting = make();
    co_await waiting;
}

janus::Task<bool> run_job()
{
    auto const reply = janus::Reply<std::int64_t>::create();
    auto spawning = janus::spawn_on<Job>(NodeChoice::other(), reply);
    co_await spawning;
    auto waiting = reply.wait();
    janus::Result<std::int64_t> const result = co_await waiting;
    co_return result.is_ok();
}

// A cluster whose first node spawns the actors and runs the supervisor.
struct Site : world_test::Cluster {
    janus::SupervisorRef team;
    std::int64_t serial = 0;

    explicit Site(janus::detail::World::Settings const& made) : Cluster(1, made) { record = {}; }
    explicit Site(std::size_t nodes) : Site(settings(nodes, "none")) {}

    void start(janus::List<janus::ChildSpec> const& children, std::int64_t max_restarts = 5,
               janus::Strategy strategy = janus::Strategy::one_for_one)
    {
        world.node(0).run([&] { return start_team(team, children, strategy, max_restarts); });
    }
    template <class T = Worker> WorkerRef spawn(NodeChoice const& node, char const* name = "w")
    {
        return world.node(0).run([&] { return janus::spawn_on<T>(node, name); });
    }
    WorkerRef child(char const* id) const { return team.child<PortMsg>(id); }
    // Returns "ok", or the name of the error.
    std::string ask(WorkerRef actor)
    {
        std::int64_t const number = ++serial;
        std::string const reply =
            world.node(0).run([&] { return world_test::ask_port(actor, number); });
        return reply == std::to_string(2 * number) ? "ok" : reply;
    }
    void tell(WorkerRef actor, std::int64_t number) { actor.send(PortMsg::Count{number, {}}); }
    std::string node_of(WorkerRef actor)
    {
        auto const node = world.node(0).run([&] { return janus::cluster::node_of(actor); });
        return node.is_some() ? node->to_std() : "none";
    }
    std::string last_exit(std::int64_t child) const
    {
        return team.status()[child].last_exit->to_text().to_std();
    }
    // Returns the number of the node that runs the worker.
    std::size_t host_of(char const* name) const
    {
        return std::stoul(record.nodes_of(name).at(0).substr(std::strlen("node-"))) - 1;
    }
    void check_end()
    {
        CHECK(finish() == "");
        CHECK(record.problem == "");
    }
};

janus::detail::World::Settings without_gpus(std::size_t nodes)
{
    auto made = world_test::Cluster::settings(nodes, "none");
    made.options.cluster.offers = {"disk"};
    return made;
}

} // namespace

TEST_CASE("remote actors: a spawned actor runs on its node and outlives its spawner's", "[cluster]")
{
    Site site(3);
    WorkerRef const worker = site.spawn(NodeChoice::named("node-2"));
    CHECK(site.ask(worker) == "ok");
    CHECK(site.node_of(worker) == "node-2");
    site.world.crash(0);
    site.world.run_for(seconds(20));
    CHECK(record.nodes_of("w") == Names{"node-2"});
    site.check_end();
}

TEST_CASE("remote actors: the nodes are used in turn", "[cluster]")
{
    Site site(3);
    for (int i = 0; i < 6; ++i) {
        CHECK(site.ask(site.spawn(NodeChoice::any())) == "ok");
    }
    for (char const* const node : {"node-1", "node-2", "node-3"}) {
        CHECK(std::ranges::count(record.nodes_of("w"), node) == 2);
    }
    site.check_end();
}

TEST_CASE("remote actors: a spawn that is impossible says why", "[cluster]")
{
    Site site(without_gpus(3));
    CHECK(site.ask(site.spawn(NodeChoice::named("nod-2"))) == "ActorDead");
    CHECK(site.log.has("cannot spawn Worker: there is no node 'nod-2'; the nodes are node-"));
    CHECK(!site.spawn<GpuWorker>(NodeChoice::any()).is_alive());
    CHECK(site.log.has("with --offers gpu"));
    site.world.crash(1, true);
    CHECK(!site.spawn(NodeChoice::named("node-2")).is_alive());
    CHECK(site.log.has("node 'node-2' was lost before it responded"));
    CHECK(record.alive.empty());
    site.check_end();
}

TEST_CASE("remote actors: a spawn that a draining node refuses keeps its `Reply`", "[cluster]")
{
    Site site(3);
    site.world.peers(1).begin_draining(); // the other nodes do not know that yet
    for (int i = 0; i < 2; ++i) {
        CHECK(site.world.node(0).run(run_job));
    }
    site.check_end();
}

TEST_CASE("remote actors: a node without a cluster runs what it may", "[cluster]")
{
    Site site(1);
    CHECK(site.ask(site.spawn<GpuWorker>(NodeChoice::any())) == "ok");
    CHECK(site.ask(site.spawn(NodeChoice::named("local"))) == "ok");
    CHECK(!site.spawn(NodeChoice::other()).is_alive());
    site.start({worker_on(NodeChoice::any(), "a")});
    CHECK(site.ask(site.child("a")) == "ok");
    CHECK_THROWS_WITH(site.start({worker_on(NodeChoice::named("b"), "b")}), "SupervisorFailed");
    CHECK(site.log.has("'local'. Start the program with --cluster"));
    site.check_end();
}

TEST_CASE("remote actors: a node with another version of the actor is not chosen", "[cluster]")
{
    janus::detail::ActorType changed = janus::detail::actor_type<Worker>();
    changed.signature = "remote_test.Worker(title: String)";
    janus::detail::ProgramTypes const newer{{}, {&janus::type_info<PortMsg>::wire}, {&changed}};
    Site site(2);
    site.world.start_another({}, &newer);
    REQUIRE(site.world.run_until_stable());
    for (int i = 0; i < 3; ++i) {
        CHECK(site.node_of(site.spawn(NodeChoice::other())) == "node-2");
    }
    CHECK(!site.spawn(NodeChoice::named("node-3")).is_alive());
    CHECK(site.log.has("node 'node-3' cannot run it"));
    site.check_end();
}

TEST_CASE("remote actors: a crash keeps the child's node, reference and mailbox", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::other(), "a")});
    std::string const node = site.node_of(site.child("a"));
    CHECK(record.nodes_of("a") == Names{node});
    for (std::int64_t const number : {Worker::pause, Worker::crash, ++site.serial}) {
        site.tell(site.child("a"), number);
    }
    site.world.run_for(seconds(2));
    CHECK(site.last_exit(0) == "error(crash)");
    CHECK(record.handled.size() == 1);
    site.child("a").kill();
    CHECK(site.ask(site.child("a")) == "ok");
    CHECK(site.team.status()[0].restarts == 2);
    CHECK(record.nodes_of("a") == Names{node});
    site.check_end();
}

TEST_CASE("remote actors: the tree of a host lists the children that it runs", "[cluster]")
{
    Site site(2);
    site.start({worker_on(NodeChoice::other(), "a")});
    CHECK(site.world.node(1).tree().contains("Worker <"));
    CHECK(!site.world.node(0).tree().contains("\nWorker <"));
    site.check_end();
}

TEST_CASE("remote actors: the loss of a node is a crash, to which the rules apply", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::named("node-1"), "a"), worker_on(NodeChoice::other(), "b"),
                worker_on(NodeChoice::named("node-1"), "c")},
               1, janus::Strategy::rest_for_one);
    record.events.clear();
    site.world.crash(site.host_of("b"));
    site.world.run_for(seconds(10));
    CHECK(site.last_exit(1) == "error(node_lost)");
    CHECK(record.events == Names{"stop c shutdown", "start b", "start c"});
    CHECK(site.ask(site.child("b")) == "ok");
    site.tell(site.child("b"), Worker::crash);
    site.world.run_for(seconds(1));
    CHECK(!site.team.is_alive());
    CHECK(record.alive.empty());
    site.check_end();
}

TEST_CASE("remote actors: children stop in reverse order, within their limits", "[cluster]")
{
    Site site(3);
    site.start(
        {worker_on(NodeChoice::named("node-2"), "a"), worker_on(NodeChoice::named("node-3"), "b"),
         worker_on(NodeChoice::named("node-2"), "c").shutdown(janus::Shutdown::brutal_kill())});
    site.world.node(0).run(
        [&] { return await_made<janus::Stopping>([&] { return site.team.stop(); }); });
    CHECK(record.events ==
          Names{"start a", "start b", "start c", "stop b shutdown", "stop a shutdown"});
    CHECK(record.alive.empty());
    site.check_end();
}

TEST_CASE("remote actors: a child waits while its only capable node is gone", "[cluster]")
{
    Site site(without_gpus(2));
    std::size_t const gpu = site.world.start_another({"gpu"});
    REQUIRE(site.world.run_until_stable());
    site.start({janus::child_on<GpuWorker>(NodeChoice::any(), "a", "a")}, 1);
    CHECK(site.node_of(site.child("a")) == "node-3");
    site.world.crash(gpu);
    site.world.run_for(seconds(60));
    CHECK(site.log.has("waits for a node: no node can run it"));
    CHECK(site.team.status()[0].lifecycle == "starting");
    CHECK(site.node_of(site.child("a")) == "none");
    site.tell(site.child("a"), ++site.serial);
    site.world.start_another({"gpu"});
    CHECK(site.ask(site.child("a")) == "ok");
    CHECK(record.handled.size() == 2);
    CHECK(record.nodes_of("a") == Names{"node-4"});
    site.check_end();
}

TEST_CASE("remote actors: a start that meets a dead node is repeated elsewhere", "[cluster]")
{
    Site site(3);
    site.world.crash(1, true);
    site.world.crash(2, true);
    site.start({worker_on(NodeChoice::any(), "a"), worker_on(NodeChoice::any(), "b")}, 0);
    CHECK(site.ask(site.child("a")) == "ok");
    CHECK(site.ask(site.child("b")) == "ok");
    site.check_end();
}

TEST_CASE("remote actors: a drain restarts a child elsewhere, and loses no message", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::other(), "a").restart(janus::Restart::transient)}, 0);
    std::size_t const host = site.host_of("a");
    site.tell(site.child("a"), Worker::pause);
    for (int i = 0; i < 40; ++i) {
        site.tell(site.child("a"), ++site.serial);
        if (i == 10) {
            site.world.drain(host);
        }
        site.world.run_for(janus::milliseconds(50));
    }
    CHECK(site.world.run_until_stable());
    CHECK(site.ask(site.child("a")) == "ok");
    CHECK(record.events == Names{"start a", "stop a migrated", "start a"});
    CHECK(record.handled.size() == 41);
    CHECK(site.host_of("a") != host);
    site.check_end();
}

TEST_CASE("remote actors: a transient child survives a group restart during a drain", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::other(), "a").restart(janus::Restart::transient),
                worker_on(NodeChoice::named("node-1"), "b")},
               5, janus::Strategy::one_for_all);
    std::size_t const host = site.host_of("a");
    site.tell(site.child("a"), Worker::pause);
    site.world.drain(host);
    site.world.run_for(janus::milliseconds(500));
    site.tell(site.child("b"), Worker::crash);
    site.world.run_for(seconds(10));
    REQUIRE(site.ask(site.child("a")) == "ok");
    CHECK(site.host_of("a") != host);
    site.check_end();
}

TEST_CASE("remote actors: a drain does not cancel a child's wait for a reply", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::other(), "a")});
    site.tell(site.child("a"), Worker::wait);
    site.world.run_for(janus::milliseconds(100));
    site.world.drain(site.host_of("a"));
    site.world.run_for(seconds(5));
    CHECK(std::ranges::count(record.events, "a Timeout") == 1);
    site.check_end();
}

TEST_CASE("remote actors: a drain's stale stop request does not end a child for good", "[cluster]")
{
    CHECK(run_remote_children(3446) == "");
}

TEST_CASE("remote actors: a child ends with its supervisor's node", "[cluster]")
{
    Site site(3);
    site.start({worker_on(NodeChoice::other(), "a")});
    site.world.crash(0, true);
    site.world.run_for(seconds(20));
    CHECK(record.alive.empty());
    site.check_end();
}

TEST_CASE("remote actors: the members of a pool are spread over its nodes", "[cluster]")
{
    Site site(3);
    site.start({janus::pool_on<Worker>(NodeChoice::other(), "pool")});
    for (int i = 0; i < 4; ++i) {
        site.world.node(0).run([&] {
            return await_made<janus::StartingChild<PortMsg>>(
                [&] { return janus::start_child_on<Worker>(site.team, "pool", "member"); });
        });
    }
    CHECK(std::ranges::count(record.nodes_of("member"), "node-2") == 2);
    CHECK(std::ranges::count(record.nodes_of("member"), "node-3") == 2);
    site.check_end();
}

TEST_CASE("remote actors: supervisors equal the model under all faults", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 2 : 6); ++seed) {
        CAPTURE(seed);
        CHECK(run_remote_children(seed) == "");
    }
}

TEST_CASE("remote actors: a child that outlives its supervisor's node is found", "[cluster]")
{
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    Site site(Site::settings(3, "none", janus::detail::bugs::keeps_orphaned_child));
    site.start({worker_on(NodeChoice::other(), "a")});
    site.world.crash(0);
    site.world.run_for(seconds(20));
    CHECK(site.finish().find("has outlived its supervisor's node") != std::string::npos);
}

TEST_CASE("remote actors: a drain that loses a child's messages is found", "[cluster]")
{
    if (!janus::detail::has_planted_bugs || JANUS_SANITIZED) {
        WARN("skipped: this build has no planted bugs, or is too slow");
        return;
    }
    std::uint64_t seed = 1;
    while (run_remote_children(seed, janus::detail::bugs::drains_without_mailbox) !=
           "a message to a child was lost") {
        REQUIRE(++seed <= 200);
    }
}

} // namespace remote_test
