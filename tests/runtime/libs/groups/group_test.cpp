// Tests groups in simulated clusters. tests/language/run/groups.jan tests them from Janus on one
// node.

#include <catch2.hpp>

#include <deque>
#include <functional>
#include <numeric>

#include "group/groups.hpp"
#include "group_members.hpp"
#include "group_workload.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"

namespace group_test {

namespace {

namespace bugs = janus::detail::bugs;
using janus::detail::PlantedBug;
using Serials = std::vector<std::int64_t>;

constexpr std::int64_t gap = -1;

struct Inbox final : ReaderLog {
    void on_item(NewsMsg::Item const& item) override
    {
        serials.push_back(item.serial);
        if (react) {
            react(item);
        }
    }
    void on_gap() override { serials.push_back(gap); }
    void on_presence(janus::GroupEvent::Presence const& presence) override
    {
        lists.push_back(joined_text(presence.present));
    }

    janus::ActorRef<ReaderMsg> actor;
    std::function<void(NewsMsg::Item const&)> react; // runs in the turn of the actor
    Serials serials;
    std::vector<std::string> lists; // of each `Presence`
};

Serials serials_up_to(std::size_t last)
{
    Serials serials(last);
    std::iota(serials.begin(), serials.end(), 1);
    return serials;
}

janus::Task<> publish_in_loop(janus::Group<NewsMsg> group, std::int64_t count, janus::String text,
                              bool waits)
{
    for (std::int64_t serial = 1; serial <= count; ++serial) {
        auto waiting = group.publish_when_ready(NewsMsg::Item{0, serial, text});
        if (waits) {
            co_await waiting;
        }
    }
}

// A cluster with one group, whose home is on a chosen node.
struct Newsroom {
    explicit Newsroom(std::size_t nodes, std::size_t home = 0) : sim(1, nodes)
    {
        if (nodes == 1) {
            return;
        }
        auto const view = janus::detail::GroupView::of(world.store().membership(), id_of(0));
        while (janus::detail::choose_home(view.candidates,
                                          "group_test.NewsMsg\n" + group.name().to_std()) !=
               id_of(home)) {
            group = janus::Group<NewsMsg>(group.name().to_std() + "x");
        }
    }

    janus::detail::NodeId id_of(std::size_t node) { return world.peers(node).self(); }
    template <std::uint32_t capacity = 10'000> Inbox& join(std::size_t node, janus::String key = {})
    {
        Inbox& inbox = inboxes.emplace_back();
        inbox.actor = world.node(node).spawn<Reader<capacity>>(&inbox);
        REQUIRE(world.node(node)
                    .run([&] { return group.join(inbox.actor, key, !key.is_empty()); })
                    .is_ok());
        return inbox;
    }
    // Publishes the next serial numbers, one in each millisecond.
    void publish(std::size_t node, int count = 1, janus::String const& text = {})
    {
        for (int item = 0; item < count; ++item) {
            world.node(node).run([&]() -> janus::Task<> {
                group.publish(NewsMsg::Item{0, ++serial, text});
                co_return;
            });
            world.run_for(janus::milliseconds(1));
        }
    }
    void settle() { world.run_for(janus::seconds(1)); }
    std::int64_t count(std::size_t node)
    {
        return world.node(node).run([&] { return group.count(); }).unwrap();
    }
    void cut_link(std::size_t one, std::size_t other)
    {
        world.cut(one, other);
        world.cut(other, one);
    }

    std::deque<Inbox> inboxes;
    world_test::Cluster sim;
    world_test::World& world = sim.world;
    janus::Group<NewsMsg> group;
    std::int64_t serial = 0;
};

} // namespace

TEST_CASE("groups keep their promises under all faults", "[world]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 2 : 6); ++seed) {
        CAPTURE(seed);
        CHECK(world_test::run_groups(seed) == "");
    }
}

TEST_CASE("groups: a home that returns ignores publications from before it left", "[world]")
{
    CHECK(world_test::run_groups(5408) == "");
}

#if JANUS_PLANTED_BUGS && !JANUS_SANITIZED
TEST_CASE("planted bugs of groups are found", "[world]")
{
    auto const is_found = [](PlantedBug bug, std::string const& complaint) {
        for (std::uint64_t seed = 1; seed <= 100; ++seed) {
            if (world_test::run_groups(seed, bug).find(complaint) != std::string::npos) {
                return world_test::run_groups(seed).empty();
            }
        }
        return false;
    };
    CHECK(is_found(bugs::hides_gap, "has left its home's sequence without a gap"));
    CHECK(is_found(bugs::keeps_lost_members, "differs from the living members"));
}
#endif

TEST_CASE("a published message crosses once to each node that has members", "[world]")
{
    Newsroom room(4, 1);
    for (int member = 0; member < 5; ++member) {
        room.join(2);
    }
    room.settle();
    auto const bytes_sent = [&](std::size_t from, std::size_t to) {
        auto& peer = *room.world.peers(from).directory().of(room.id_of(to)).handle.peer;
        return peer.queue().end().reliable;
    };
    constexpr std::size_t size = 10'000;
    room.publish(0, 1, std::string(size, 'x'));
    room.settle();
    for (std::size_t from = 0; from < 4; ++from) {
        for (std::size_t to = 0; to < 4; ++to) {
            CAPTURE(from, to);
            bool const is_on_the_way = to == from + 1 && to != 3;
            CHECK((from == to ? 0 : bytes_sent(from, to) / size) == (is_on_the_way ? 1 : 0));
        }
    }
    for (Inbox const& inbox : room.inboxes) {
        CHECK(inbox.serials == Serials{1});
    }
    CHECK(room.sim.finish() == "");
}

TEST_CASE("a member that does not read gets one gap and holds up no other member", "[world]")
{
    Newsroom room(GENERATE(std::size_t{1}, std::size_t{2}));
    std::size_t const last = room.world.size() - 1;
    Inbox& stuck = room.join<4>(last);
    Inbox const& quick = room.join(last);
    stuck.pause = janus::seconds(10);
    room.publish(0);
    room.settle();
    stuck.pause = janus::Duration();
    room.publish(0, 99);
    room.settle();
    CHECK(quick.serials == serials_up_to(100));
    CHECK(stuck.serials == Serials{1});

    room.world.run_for(janus::seconds(10));
    room.publish(0);
    room.settle();
    REQUIRE(stuck.serials.size() >= 6);
    Serials expected = serials_up_to(stuck.serials.size() - 2);
    expected.insert(expected.end(), {gap, 101});
    CHECK(stuck.serials == expected);
    CHECK(stuck.serials.size() <= 7);
    CHECK(room.sim.finish() == "");
}

TEST_CASE("when the home dies or drains, members get a gap and no survivor seems to leave",
          "[world]")
{
    Newsroom room(3, 2);
    Inbox const& ann = room.join(0, "ann");
    room.join(1, "bob");
    room.join(2, "bob");
    room.join(2, "cid");
    room.publish(1);
    room.settle();
    std::size_t const lists_before = ann.lists.size();
    REQUIRE(ann.lists.back() == "ann bob cid");

    if (GENERATE(true, false)) {
        room.world.crash(2, true);
    } else {
        room.world.drain(2);
    }
    REQUIRE(room.world.run_until_stable());
    room.settle();
    room.publish(1);
    room.settle();
    CHECK(ann.serials == Serials{1, gap, 2});
    CHECK(ann.lists.size() == lists_before + 1);
    CHECK(ann.lists.back() == "ann bob");
    CHECK(room.count(0) == 2);
    CHECK(room.sim.finish() == "");
}

TEST_CASE("what an evicted node has published becomes a gap when it rejoins", "[world]")
{
    Newsroom room(3, 0);
    Inbox const& member = room.join(0);
    janus::detail::NodeId const former = room.id_of(1);
    room.cut_link(0, 1);
    room.publish(1); // which the home never hears of
    room.world.freeze(1, janus::seconds(40));
    room.world.run_for(janus::seconds(41));
    room.world.heal();
    REQUIRE(room.world.run_until_stable());
    REQUIRE(room.id_of(1) != former);
    room.settle();
    room.publish(1);
    room.settle();
    CHECK(member.serials == Serials{gap, 2});
    CHECK(room.sim.finish() == "");
}

TEST_CASE("a node that falls behind misses messages and holds up no other node", "[world]")
{
    Newsroom room(3, 0);
    Inbox const& near = room.join(0);
    Inbox const& far = room.join(1);
    room.cut_link(0, 1);
    room.publish(0, 6, std::string(std::size_t{6} << 20, 'x'));
    CHECK(near.serials == serials_up_to(6));
    room.world.heal();
    room.world.run_for(janus::seconds(20));
    room.publish(0);
    room.settle();
    CHECK(far.serials == Serials{1, 2, 3, gap, 7});
    CHECK(near.serials == serials_up_to(7));
    CHECK(room.sim.finish() == "");
}

TEST_CASE("publications that cannot reach the home become a gap", "[world]")
{
    Newsroom room(3, 0);
    Inbox const& member = room.join(2);
    room.cut_link(0, 1);
    room.publish(1, 6, std::string(std::size_t{6} << 20, 'x'));
    room.world.heal();
    room.world.run_for(janus::seconds(20));
    CHECK(member.serials == Serials{1, 2, 3, gap});
    CHECK(room.sim.finish() == "");
}

TEST_CASE("an actor that publishes pauses while the home is behind, and loses nothing", "[world]")
{
    Newsroom room(3, 0);
    Inbox const& member = room.join(0); // a slow link to a relay would be allowed to drop messages
    Inbox& publisher = room.inboxes.emplace_back();
    publisher.react = [&](NewsMsg::Item const& item) {
        room.group.publish(NewsMsg::Item{0, item.serial, std::string(std::size_t{6} << 20, 'x')});
    };
    publisher.actor = room.world.node(1).spawn<Reader<>>(&publisher);
    room.cut_link(0, 1);
    for (std::int64_t const serial : serials_up_to(6)) {
        publisher.actor.send(NewsMsg::Item{0, serial, {}});
        room.world.run_for(janus::milliseconds(10));
    }
    CHECK(publisher.serials == Serials{1});
    room.world.heal();
    room.world.run_for(janus::seconds(20));
    CHECK(member.serials == serials_up_to(6));
    CHECK(room.sim.finish() == "");
}

TEST_CASE("a loop waits for the home, or else fills a queue of limited size", "[world]")
{
    Newsroom room(2, 0);
    Inbox const& member = room.join(0);
    bool const waits = GENERATE(true, false);
    janus::String const text(std::string(std::size_t{1} << 20, 'x'));
    room.world.node(1).run([&] { return publish_in_loop(room.group, 20, text, waits); });
    room.world.run_for(janus::seconds(20));
    Serials expected = serials_up_to(waits ? 20 : 16);
    if (!waits) {
        expected.push_back(gap);
    }
    CHECK(member.serials == expected);
    CHECK(room.sim.finish() == "");
}

TEST_CASE("an overloaded node queues one marker for any number of dropped messages", "[world]")
{
    Newsroom room(1);
    Inbox const& member = room.join(0);
    janus::String const text(std::string(std::size_t{1} << 20, 'x'));
    std::uint32_t queued = 0;
    for (int flood = 0; flood < 2; ++flood) {
        room.world.node(0).run([&]() -> janus::Task<> {
            for (std::int64_t serial = 1; serial <= 1'000; ++serial) {
                room.group.publish(NewsMsg::Item{0, serial, text});
            }
            auto& groups = room.world.node(0).runtime().get<janus::detail::Groups>();
            queued = janus::detail::messages_of(groups.queue_for("any").cell->backlog);
            co_return;
        });
        CHECK(queued == 65);
        room.settle();
        CHECK(member.serials.back() == gap);
        room.publish(0);
        room.settle();
        CHECK(member.serials.back() == room.serial);
    }
    CHECK(room.sim.finish() == "");
}

TEST_CASE("a published reference leads to its actor from every node", "[world]")
{
    Newsroom room(3, 1);
    Inbox& author = room.inboxes.emplace_back();
    author.actor = room.world.node(0).spawn<Reader<>>(&author);
    for (std::size_t node = 0; node < 3; ++node) {
        room.join(node).react = [](NewsMsg::Item const& item) { item.author.send(item); };
    }
    room.world.node(0).run([&]() -> janus::Task<> {
        room.group.publish(NewsMsg::Item{0, 7, {}, author.actor});
        co_return;
    });
    room.settle();
    CHECK(author.serials == Serials{7, 7, 7});
    CHECK(room.sim.finish() == "");
}

TEST_CASE("a member without groups is not a home, and no home waits for it", "[world]")
{
    Newsroom room(2, 0);
    janus::detail::MembershipView membership = room.world.store().membership();
    janus::detail::NodeId const self = room.world.peers(0).self();
    CHECK(janus::detail::GroupView::of(membership, self).candidates.len() == 2);

    membership.find(room.world.peers(1).self())->program.actors = {};
    auto const view = janus::detail::GroupView::of(membership, self);
    CHECK(view.candidates.len() == 1);
    CHECK(view.candidates.contains(self));
    CHECK(view.active == std::vector{self});
}

TEST_CASE("a message that a node cannot read becomes a gap, and is logged", "[world]")
{
    Newsroom room(2, 0);
    Inbox const& member = room.join(1);
    room.publish(0);
    room.world.node(0).runtime().get<janus::detail::Groups>().publish(
        {"group_test.NewsMsg\n" + room.group.name().to_std(), {.revision = 2}});
    room.publish(0);
    room.settle();
    CHECK(member.serials == Serials{1, gap, 2});
    CHECK(std::ranges::any_of(room.sim.log.lines(), [](std::string const& line) {
        return line.find("a published NewsMsg cannot be read") != std::string::npos;
    }));
    CHECK(room.sim.finish() == "");
}

TEST_CASE("an actor on another node cannot be added to a group", "[world]")
{
    Newsroom room(2);
    janus::ActorRef<ReaderMsg> const remote(room.sim.on_node(1).address());
    CHECK_THROWS_AS(room.world.node(0).run([&] { return room.group.join(remote); }), janus::Panic);
    CHECK(room.count(0) == 0);
    CHECK(room.sim.finish() == "");
}

TEST_CASE("groups work in a cluster that has shrunk to one node, and without the store", "[world]")
{
    Newsroom room(2, 1);
    room.world.drain(1);
    REQUIRE(room.world.run_until_stable());
    room.world.store().cut(0);
    Inbox const& ann = room.join(0, "ann");
    room.publish(0, 3);
    room.settle();
    CHECK(ann.serials == serials_up_to(3));
    CHECK(ann.lists == std::vector<std::string>{"ann"});
    CHECK(room.sim.finish() == "");
}

} // namespace group_test
