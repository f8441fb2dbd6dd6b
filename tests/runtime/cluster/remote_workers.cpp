#include "remote_workers.hpp"

#include <fmt/format.h>

#include "evacuations.hpp"
#include "roles/cluster_member.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"

namespace remote_test {

Record record;

std::vector<std::string> Record::nodes_of(std::string const& name) const
{
    std::vector<std::string> nodes;
    for (auto const& [worker, incarnation] : alive) {
        if (incarnation.name == name) {
            nodes.push_back(incarnation.node);
        }
    }
    return nodes;
}

Worker::Worker(janus::String const& name) : name_(name.to_std())
{
    record.alive[this] = {name_, janus::cluster::here().to_std()};
}

void Worker::on_start()
{
    record.events.push_back("start " + name_);
}

void Worker::on_stop(janus::ExitReason const& reason)
{
    record.events.push_back(fmt::format("stop {} {}", name_, reason.to_text().view()));
}

janus::Behaviour Worker::run(janus::Mailbox<PortMsg>& inbox)
{
    for (;;) {
        PortMsg& message = co_await inbox.next();
        auto& count = janus::as<PortMsg::Count>(message);
        if (count.by == crash) {
            if (record.before_crash) {
                record.before_crash();
            }
            throw janus::EscapedError(janus::Error("crash"));
        }
        if (count.by == pause) {
            auto sleeping = janus::sleep(janus::seconds(1));
            co_await sleeping;
        } else if (count.by == wait) {
            auto const unanswered = janus::Reply<std::int64_t>::create();
            auto waiting = unanswered.wait(janus::seconds(1));
            janus::Result<std::int64_t> const reply = co_await waiting;
            record.events.push_back(fmt::format("{} {}", name_, reply.error().name().view()));
        } else if (++record.handled[count.by] > 1 || std::exchange(last_, count.by) >= count.by) {
            record.problem = fmt::format("{} got {} twice or out of order", name_, count.by);
        }
        if (count.reply) {
            count.reply.send(2 * count.by);
        }
    }
}

namespace {

using janus::NodeChoice;
using janus::detail::World;

class RemoteChildren {
public:
    RemoteChildren(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0xC41D)), sim_(seed, choose_settings(planted)),
          schedule_(janus::detail::plan_faults(world_.settings().faults, seed))
    {
        record = {};
    }

    std::string run()
    {
        janus::detail::NodeId const first_id = world_.member(0).member_id();
        for (std::size_t node = 0; node < teams_.size(); ++node) {
            janus::detail::start_function(world_.node(node).runtime(), use_team(node), true);
        }
        // A failover happens up to two seconds after it was scheduled.
        world_.run_for(janus::seconds(5) +
                       (schedule_.empty() ? janus::Duration() : schedule_.back().time));
        is_over_ = true;
        world_.heal();
        world_.run_for(janus::seconds(10));
        expect(world_.run_until_stable(), "the nodes have not come together again");
        world_.run_for(janus::seconds(15)); // longer than a start timeout and a restart delay
        for (std::size_t node = 0; node < teams_.size(); ++node) {
            check_team(node);
        }
        if (world_.member(0).member_id() == first_id && !has_lost_node() &&
            !may_have_exceeded_shutdown()) {
            for (std::int64_t const number : sent_by_first_) {
                expect(record.handled.contains(number), "a message to a child was lost");
            }
        }
        std::string const violation = sim_.finish();
        return violation.empty() ? record.problem : violation;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    static constexpr std::int64_t team_size = 3;

    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        World::Settings made = world_test::Cluster::settings(3 + random_.below(2), "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        // Every third seed loses no node, so that all of its messages must be handled.
        bool const only_drains = random_.below(3) == 0;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            bool const is_allowed = !only_drains || kind.severity == kind.mild;
            made.faults.set(kind.name, (is_allowed && random_.below(2) == 0) ||
                                           (only_drains && kind.name == "drain"));
        }
        made.faults.always = true;
        return made;
    }

    static void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && record.problem.empty()) {
            record.problem = otherwise;
        }
    }
    static janus::String name_of(std::size_t node, std::int64_t child)
    {
        return janus::String(fmt::format("{}/{}", node, child));
    }
    bool has_lost_node() const
    {
        return world_.settings().faults.has("failover") ||
               world_.store().membership().count(janus::detail::Member::dead) != 0 ||
               sim_.log.has("which is lost") || sim_.log.has(world_test::evacuation_notice);
    }
    // A child on a draining node has only --shutdown for its messages, even while it is suspended.
    bool may_have_exceeded_shutdown() const
    {
        auto const& faults = world_.settings().faults;
        return faults.has("drain") && (faults.has("partition") || faults.has("lock"));
    }

    // The first child must run on another node. The others may run anywhere.
    janus::Behaviour use_team(std::size_t node)
    {
        janus::List<janus::ChildSpec> children;
        for (std::int64_t child = 0; child < team_size; ++child) {
            janus::String const name = name_of(node, child);
            NodeChoice const choice = child == 0 ? NodeChoice::other() : NodeChoice::any();
            children.push(
                janus::child_on<Worker>(choice, name, name)
                    .restart(child == 1 ? janus::Restart::transient : janus::Restart::permanent)
                    .start_timeout(janus::minutes(5))); // a node may be suspended for 90 s
        }
        auto starting =
            janus::start<Team>(children, static_cast<janus::Strategy>(random_.below(3)), 1'000);
        teams_[node] = co_await starting;
        while (!is_over_ && !world_.member(node).placement().is_draining) {
            auto const child = static_cast<std::int64_t>(random_.below(team_size));
            use_child(node, teams_[node].child<PortMsg>(name_of(node, child)));
            if (random_.below(40) == 0) {
                auto spawning = janus::spawn_on<Worker>(NodeChoice::any(), "spawned");
                janus::ActorRef<PortMsg> const spawned = co_await spawning;
                spawned.send(PortMsg::Count{++serial_, {}});
                spawned.stop();
            }
            auto sleeping = janus::sleep(janus::milliseconds(1 << random_.below(10)));
            co_await sleeping;
        }
    }

    void use_child(std::size_t node, janus::ActorRef<PortMsg> child)
    {
        std::uint64_t const action = random_.below(40);
        if (action == 0) {
            child.kill();
        } else if (action < 5) {
            child.send(PortMsg::Count{action == 1 ? Worker::crash : Worker::pause, {}});
        }
        child.send(PortMsg::Count{++serial_, {}});
        if (node == 0) {
            sent_by_first_.push_back(serial_);
        }
    }

    void check_team(std::size_t node)
    {
        bool const is_living = std::ranges::count(world_.living(), node) != 0;
        for (std::int64_t child = 0; child < team_size; ++child) {
            janus::String const name = name_of(node, child);
            if (is_living) {
                std::int64_t const number = ++serial_;
                std::string const reply = world_.node(node).run([&] {
                    return world_test::ask_port(teams_[node].child<PortMsg>(name), number);
                });
                expect(reply == std::to_string(2 * number),
                       fmt::format("the child {} replies with {}", name.view(), reply));
            }
            std::vector<std::string> const hosts = record.nodes_of(name.to_std());
            expect(hosts.size() == (is_living ? 1U : 0U),
                   fmt::format("the child {} has {} incarnations", name.view(), hosts.size()));
            expect(child != 0 || std::ranges::count(hosts, World::name_of(node)) == 0,
                   "a child with `.other` runs on its supervisor's node");
        }
    }

    janus::detail::SeededRandom random_;
    std::array<janus::SupervisorRef, 2> teams_; // of the first two nodes
    std::vector<std::int64_t> sent_by_first_;   // the first node never ends
    std::int64_t serial_ = 0;
    bool is_over_ = false;
    world_test::Cluster sim_;
    World& world_ = sim_.world;
    janus::detail::FaultSchedule const schedule_;
};

} // namespace

std::string run_remote_children(std::uint64_t seed,
                                std::optional<janus::detail::PlantedBug> planted,
                                std::vector<std::string>* log)
{
    RemoteChildren workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log();
    }
    return problem;
}

} // namespace remote_test
