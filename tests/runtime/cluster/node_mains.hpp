#pragma once
// NodeMains runs a realistic `main` on each node of the workload, and checks the node's life cycle.
// Each `main` takes a random time to start, sets a variable, starts a supervisor whose child the
// grains use, and opens an HTTP port. It stops the supervisor when its wait has ended.

#include <map>
#include <set>

#include <janus/cluster.hpp>
#if __has_include(<janus/http.hpp>)
#include <janus/http.hpp>
#endif

#include "ledger.hpp"
#include "roles/cluster_member.hpp"
#include "sim/world.hpp"

namespace world_test {

// The service that the grains of a node use.
class Mailer {
public:
    explicit Mailer(bool* is_running) : is_running_(is_running) {}

    void on_start() { *is_running_ = true; }
    void on_stop(janus::ExitReason const&) { *is_running_ = false; }
    janus::Behaviour run(janus::Mailbox<wire_sample::PortMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
        }
    }

private:
    bool* const is_running_;
};

struct MailServices : janus::Supervisor {
    explicit MailServices(bool* is_running) : is_mailer_running(is_running) {}
    janus::List<janus::ChildSpec> children() const override;

    bool* is_mailer_running;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Mailer> {
    using message = wire_sample::PortMsg;
    static constexpr std::string_view name = "world_test.Mailer";
};
template <> struct janus::actor_traits<world_test::MailServices> {
    static constexpr std::string_view name = "world_test.MailServices";
};

namespace world_test {

// A node may be frozen while the mailer starts.
inline janus::List<janus::ChildSpec> MailServices::children() const
{
    return {janus::child<Mailer>("mailer", is_mailer_running).start_timeout(janus::minutes(5))};
}

// It must outlive the world. Each check returns a problem, or an empty string.
class NodeMains {
public:
    using World = janus::detail::World;

    explicit NodeMains(std::uint64_t seed) : random_(janus::detail::mixed(seed + 0x3A1)) {}

    // Some mains first read the grain `key`, which the callers on other nodes use too.
    void start(World& world, std::size_t node, std::int64_t key)
    {
        janus::detail::start_function(world.node(node).runtime(), run(world, node, key), false);
    }

    // Call it between turns.
    std::string check_readiness(World& world, std::size_t node)
    {
        bool const is_ready = world.member(node).readiness_problem().empty();
        return is_ready && !programs_[node].is_listening
                   ? World::name_of(node) + " is ready before its port is open"
                   : "";
    }

    // Call it when a grain handles a message.
    std::string check_message(std::size_t node, std::int64_t activation)
    {
        Program& program = programs_[node];
        if (!program.has_set_variable) {
            return "a grain runs on " + World::name_of(node) + " before `main` has set a variable";
        }
        if (!program.has_drained) {
            program.last_activation = std::max(program.last_activation, activation);
        }
        // A later activation comes from a node that has not yet seen the drain.
        return program.has_drained && !program.is_mailer_running &&
                       activation <= program.last_activation
                   ? "a grain on " + World::name_of(node) + " finds the child of `main` gone"
                   : "";
    }

private:
    struct Program {
        bool has_set_variable = false;
        bool is_mailer_running = false;
        bool is_listening = false;
        bool has_drained = false;         // its wait has ended, and its grains could all migrate
        std::int64_t last_activation = 0; // the newest that has handled a message before that
    };

    // A drain may give up after this time.
    static constexpr janus::Duration min_drain_timeout = janus::seconds(5);

#if __has_include(<janus/http.hpp>)
    static janus::Task<janus::Result<janus::HttpResponse, janus::Error>> respond(janus::HttpRequest)
    {
        co_return janus::http_response(200);
    }
    static auto listen() { return janus::http_listen(0); }
#else
    // Without the library for HTTP, a server only waits for the end of the program.
    struct IdleServer {
        auto serve(int const*) const { return janus::cluster::run(); }
        void stop() const {}
    };
    static constexpr int respond = 0;
    static janus::Task<janus::Result<IdleServer>> listen() { co_return IdleServer{}; }
#endif

    janus::Duration any_start_time()
    {
        return janus::milliseconds(
            static_cast<std::int64_t>(random_.below(5'000 >> random_.below(6))));
    }

    janus::Behaviour run(World& world, std::size_t node, std::int64_t key)
    {
        Program& program = programs_[node];
        auto loading = janus::sleep(any_start_time());
        co_await loading;
        program.has_set_variable = true;
        auto starting = janus::start<MailServices>(&program.is_mailer_running);
        janus::SupervisorRef const services = co_await starting;
        if (random_.below(2) == 0) {
            auto asking = janus::grain<Ledger>(key).ask(LedgerMsg::Add{}, janus::seconds(1));
            static_cast<void>(co_await asking); // a fault may make it fail
            auto warming = janus::sleep(any_start_time());
            co_await warming;
        }
        auto listening = listen();
        auto const server = co_await listening;
        program.is_listening = server.is_ok();

        auto const drain = std::make_shared<DrainStart>();
        janus::detail::start_function(world.node(node).runtime(), watch(world, node, drain), true);
        try {
            if (random_.below(2) == 0) {
                auto serving = server->serve(&respond);
                static_cast<void>(co_await serving);
            } else {
                auto running = janus::cluster::run();
                co_await running;
            }
        } catch (janus::Cancelled const&) { // this is how a signal ends the wait in a server
        }
        if (janus::detail::current_runtime().is_stopping()) {
            co_return; // the run is over
        }
        program.has_drained = now(world) - drain->time < min_drain_timeout &&
                              std::ranges::any_of(
                                  serving_peers(world, node),
                                  [&](auto peer) { return drain->successors.contains(peer); });
        janus::Shield const shield;
        server->stop();
        auto stopping = services.stop();
        co_await stopping;
    }

    // Describes the last moment that was seen before the drain.
    struct DrainStart {
        janus::Duration time;
        std::set<janus::detail::NodeId> successors;
    };

    static janus::Behaviour watch(World& world, std::size_t node, std::shared_ptr<DrainStart> drain)
    {
        while (!janus::detail::current_runtime().is_ending()) {
            *drain = {now(world), serving_peers(world, node)};
            auto pause = janus::sleep(janus::milliseconds(250));
            co_await pause;
        }
    }

    static janus::Duration now(World& world)
    {
        return janus::nanoseconds(world.executor().timeline().now());
    }

    static std::set<janus::detail::NodeId> serving_peers(World& world, std::size_t node)
    {
        std::set<janus::detail::NodeId> peers;
        auto const view = world.member(node).placement().membership();
        for (janus::detail::Member const& member : view->members) {
            if (member.is_serving() && member.id != world.member(node).member_id()) {
                peers.insert(member.id);
            }
        }
        return peers;
    }

    janus::detail::SeededRandom random_;
    std::map<std::size_t, Program> programs_;
};

} // namespace world_test
