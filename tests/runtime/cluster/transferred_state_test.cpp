// Tests the unsaved state of a grain that migrates to another version of the program.

#include <catch2.hpp>

#include <janus/cluster.hpp>
#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "message/runtime.hpp"

namespace transferred_state_test {

using wire_sample::PortMsg;

// Replies with the number of its messages. The field `note` has a different type in each version.
template <class Note> class Counter {
public:
    explicit Counter(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            janus::as<PortMsg::Count>(message).reply.send(++count_);
        }
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count_);
        archive& boost::serialization::make_nvp("note", note_);
    }

private:
    std::int64_t count_ = 0;
    Note note_{};
};

} // namespace transferred_state_test

template <class Note> struct janus::actor_traits<transferred_state_test::Counter<Note>> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "versions.Counter";
    static constexpr janus::Persist persist = janus::Persist::never;
};

namespace transferred_state_test {

// Returns the reply to the grain's second message, which it handles on a node with `NewNote`.
template <class NewNote> std::string count_after_migration(std::vector<std::string>& log)
{
    using janus::detail::grain_type_of;
    janus::detail::ProgramTypes const old_program{{&grain_type_of<Counter<std::int32_t>>},
                                                  {&janus::type_info<PortMsg>::wire}};
    janus::detail::ProgramTypes const new_program{{&grain_type_of<Counter<NewNote>>},
                                                  {&janus::type_info<PortMsg>::wire}};
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = &old_program;
    world_test::Cluster sim(1, settings);
    sim.world.start_another({}, &new_program);
    REQUIRE(sim.world.run_until_stable());
    janus::ActorSystem& node = sim.world.node(0);
    janus::ActorRef<PortMsg> const grain(
        janus::detail::find_grain(node.runtime(), *old_program.grains[0],
                                  *janus::detail::encode_key(std::tuple<std::int64_t>{1})));
    REQUIRE(node.run([&] { return janus::cluster::migrate(grain, "node-1"); }).is_ok());
    REQUIRE(node.run([&] { return world_test::ask_port(grain, 1); }) == "1");
    REQUIRE(node.run([&] { return janus::cluster::migrate(grain, "node-3"); }).is_ok());
    std::string const reply = node.run([&] { return world_test::ask_port(grain, 1); });
    log = sim.log.lines();
    return reply;
}

TEST_CASE("another version takes over an unsaved state, or reports that it cannot", "[cluster]")
{
    std::vector<std::string> log;
    auto const reports = [&] {
        return std::ranges::count_if(log, [](std::string const& line) {
            return line.find("has lost its unsaved state") != std::string::npos;
        });
    };
    CHECK(count_after_migration<std::int64_t>(log) == "2");
    CHECK(reports() == 0);
    CHECK(count_after_migration<janus::List<janus::String>>(log) == "1");
    CHECK(reports() == 1);
}

} // namespace transferred_state_test
