#include "group_workload.hpp"

#include <deque>
#include <map>
#include <set>

#include <fmt/format.h>

#include <janus/grain.hpp>

#include "../../cluster/evacuations.hpp"
#include "group_members.hpp"
#include "message/runtime.hpp"
#include "roles/cluster_member.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"

janus::WireMessage const janus::type_info<group_test::NewsMsg>::wire =
    janus::wire_message<group_test::NewsMsg>();

namespace group_test {

namespace {

constexpr std::int64_t group_count = 4;
constexpr std::int64_t by_editor = -1; // the publisher of the items that an Editor publishes

janus::Group<NewsMsg> numbered_group(std::int64_t number)
{
    return janus::cluster::group<NewsMsg>(std::to_string(number));
}

// A grain that publishes a numbered item to its group for each message.
class Editor {
public:
    explicit Editor(std::int64_t group) : group_(group) {}

    janus::Behaviour run(janus::Mailbox<NewsMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
            numbered_group(group_).publish(NewsMsg::Item{by_editor, ++serial_, {}});
        }
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("serial", serial_);
    }

private:
    std::int64_t const group_;
    std::int64_t serial_ = 0;
};

} // namespace

} // namespace group_test

template <> struct janus::actor_traits<group_test::Editor> {
    using message = group_test::NewsMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "group_test.Editor";
};

namespace group_test {

namespace {

using janus::Duration;
using janus::detail::NodeId;
using janus::detail::World;

// `janus::grain` would register the type with the process, and so with the nodes of other tests.
janus::ActorRef<NewsMsg> editor_of(std::int64_t group)
{
    return janus::ActorRef<NewsMsg>(janus::detail::find_grain(
        janus::detail::current_runtime(), janus::detail::grain_type_of<Editor>,
        *janus::detail::encode_key(std::tuple{group})));
}

// Numbers all events of a run in the order in which they happen, and keeps the first problem.
struct Journal {
    std::int64_t clock = 0;
    std::string problem;
    bool checks_editors = true; // a grain's messages keep their order only while no node is lost

    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem.empty()) {
            problem = otherwise;
        }
    }
};

struct Membership final : ReaderLog {
    explicit Membership(Journal& its_journal) : journal(its_journal) {}

    void on_item(NewsMsg::Item const& item) override
    {
        auto const [last, is_first] = last_serials.try_emplace(item.publisher, item.serial);
        if (!is_first && (item.publisher != by_editor || journal.checks_editors)) {
            journal.expect(item.serial > last->second, "a publisher's messages have changed order");
            journal.expect(item.serial == last->second + 1 || !since_gap.contains(item.publisher),
                           "a member has missed a message, and has no gap in its place");
        }
        last->second = item.serial;
        since_gap.insert(item.publisher);
        received.emplace(item.publisher, item.serial);
    }
    void on_gap() override
    {
        last_gap = ++journal.clock;
        since_gap.clear();
    }
    void on_presence(janus::GroupEvent::Presence const& presence) override
    {
        bool adds_up = wants_presence;
        for (janus::String const& one : presence.joined) {
            adds_up = present.insert(one).second && adds_up;
        }
        for (janus::String const& one : presence.left) {
            adds_up = present.erase(one) == 1 && adds_up;
        }
        journal.expect(adds_up && std::ranges::equal(present, presence.present),
                       "the changes of presence do not add up to the list");
    }

    Journal& journal;
    janus::ActorRef<ReaderMsg> actor;
    std::size_t node = 0;
    std::int64_t group = 0;
    janus::String key;
    bool wants_presence = false;
    bool is_slow = false;
    std::optional<std::int64_t> since; // when `join` returned; empty unless it is a member
    std::int64_t last_gap = 0;
    std::map<std::int64_t, std::int64_t> last_serials; // by publisher
    std::set<std::int64_t> since_gap;                  // the publishers heard since the last gap
    std::set<std::pair<std::int64_t, std::int64_t>> received;
    std::set<janus::String> present;
};

struct Published {
    std::int64_t group;
    std::size_t node;
    NodeId publisher;
    std::int64_t serial;
    std::int64_t at;
};

class GroupWorkload {
public:
    GroupWorkload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0x6709)), sim_(seed, choose_settings(planted))
    {
        auto const schedule = janus::detail::plan_faults(world_.settings().faults, seed);
        end_ = now() + janus::seconds(4) + (schedule.empty() ? Duration() : schedule.back().time);
        for (std::string_view const kind : {"crash", "partition", "failover", "outage", "lock"}) {
            journal_.checks_editors =
                journal_.checks_editors && !world_.settings().faults.has(kind);
        }
    }

    std::string run()
    {
        std::uint64_t const first_view = world_.store().membership().view;
        while (is_sound() && (now() < end_ || !has_recovered())) {
            journal_.checks_editors =
                journal_.checks_editors && !world_test::is_any_outdone(world_);
            start_programs();
            // A slow member can stay busy forever, and a simulated drain has no time limit.
            if (now() > end_ + janus::seconds(200)) {
                speed_up_members();
            }
            world_.run_for(janus::milliseconds(100));
            journal_.expect(now() < janus::seconds(300), "the nodes have not come together again");
        }
        is_over_ = true;
        world_.heal(); // cancels a suspension that still waits for the node's next heartbeat
        speed_up_members();
        world_.run_for(janus::seconds(3));
        bool const was_calm = world_.store().membership().view == first_view &&
                              !world_.settings().faults.has("failover");
        for (std::int64_t group = 0; group < group_count && is_sound(); ++group) {
            check_group(group, was_calm);
        }
        std::string const first =
            world_.violation().empty() ? journal_.problem : world_.violation();
        std::string const last = sim_.finish();
        return first.empty() ? last : first;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        World::Settings made = world_test::Cluster::settings(2 + random_.below(4), "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            made.faults.set(kind.name, one_in(kind.severity == kind.mild ? 2 : 3));
        }
        made.faults.always = true;
        made.may_end_first_node = true;
        made.types = &types_;
        return made;
    }

    bool one_in(std::uint64_t count) { return random_.below(count) == 0; }
    std::int64_t below(std::int64_t end)
    {
        return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(end)));
    }
    Duration now() { return janus::milliseconds(sim_.clock.boot_nanoseconds() / 1'000'000); }
    bool is_sound() const { return journal_.problem.empty() && world_.violation().empty(); }
    bool has_recovered()
    {
        return !world_.network().has_cuts() && !world_.store().has_faults() &&
               world_.frozen().empty() && world_.is_stable() &&
               std::ranges::none_of(world_.living(),
                                    [&](auto node) { return world_.store().is_behind(node); });
    }
    bool is_active(std::size_t node)
    {
        return !is_over_ && !world_.member(node).placement().is_draining;
    }
    // The workload slows down after the last fault has begun, because a fault may last for minutes.
    Duration any_pause(std::int64_t max_milliseconds)
    {
        return janus::milliseconds(below(now() < end_ ? max_milliseconds : 2'000));
    }

    void start_programs()
    {
        for (std::size_t const node : world_.living()) {
            if (world_.member(node).placement().lease.is_held() && started_.insert(node).second) {
                janus::detail::Runtime& runtime = world_.node(node).runtime();
                janus::detail::start_function(runtime, join_and_leave(node), true);
                janus::detail::start_function(runtime, publish(node), true);
            }
        }
    }

    void speed_up_members()
    {
        for (Membership& member : members_) {
            member.pause = Duration();
        }
    }

    // -- on the nodes

    janus::Behaviour join_and_leave(std::size_t node)
    {
        std::vector<Membership*> joined;
        while (is_active(node)) {
            if (below(10) >= std::ssize(joined)) {
                Membership& member = spawn_member(node);
                auto joining = numbered_group(member.group)
                                   .join(member.actor, member.key, member.wants_presence);
                janus::Result<void> const result = co_await joining;
                if (result.is_ok()) {
                    member.since = ++journal_.clock;
                    joined.push_back(&member);
                }
            } else {
                std::swap(joined[random_.below(joined.size())], joined.back());
                end_membership(*joined.back());
                joined.pop_back();
            }
            auto pause = janus::sleep(any_pause(joined.size() < 4 ? 20 : 1'500));
            co_await pause;
        }
    }

    Membership& spawn_member(std::size_t node)
    {
        Membership& member = members_.emplace_back(journal_);
        member.node = node;
        member.group = below(group_count);
        member.key = one_in(5) ? "" : fmt::format("user{}", below(8));
        member.wants_presence = one_in(2);
        member.is_slow = one_in(6);
        member.pause = janus::milliseconds(member.is_slow ? 300 : 0);
        member.actor =
            member.is_slow ? janus::spawn<Reader<4>>(&member) : janus::spawn<Reader<>>(&member);
        return member;
    }

    void end_membership(Membership& member)
    {
        member.since.reset();
        if (one_in(2)) {
            member.actor.kill();
        } else {
            numbered_group(member.group).leave(member.actor);
        }
    }

    // A node that rejoins counts as a new publisher, because its former id's messages may be lost.
    janus::Behaviour publish(std::size_t node)
    {
        while (is_active(node)) {
            std::int64_t const group = below(group_count);
            NodeId const self = world_.peers(node).self();
            for (std::int64_t burst = below(4); burst >= 0; --burst) {
                std::int64_t const serial = ++serials_[{self, group}];
                published_.push_back({group, node, self, serial, ++journal_.clock});
                numbered_group(group).publish(
                    NewsMsg::Item{static_cast<std::int64_t>(self), serial, {}});
            }
            if (journal_.checks_editors) {
                editor_of(group).send(NewsMsg::Item{});
            }
            auto pause = janus::sleep(any_pause(400));
            co_await pause;
        }
    }

    // -- after the faults

    void check_group(std::int64_t group, bool was_calm)
    {
        std::vector<std::size_t> const nodes = world_.living();
        std::vector<Membership const*> living;
        std::set<janus::String> keys;
        for (Membership const& member : members_) {
            if (member.group == group && member.since && std::ranges::count(nodes, member.node)) {
                living.push_back(&member);
                keys.insert(member.key);
            }
        }
        keys.erase("");
        for (Membership const* const member : living) {
            journal_.expect(!member->wants_presence || member->present == keys,
                            "presence differs from the living members");
            journal_.expect(member->last_gap == 0 || member->is_slow || !was_calm,
                            "a member has got a gap without a reason");
            check_messages_of(*member, nodes);
        }
        janus::ActorSystem& node = world_.node(nodes[random_.below(nodes.size())]);
        auto const listed = node.run([group] { return numbered_group(group).members(); });
        auto const counted = node.run([group] { return numbered_group(group).count(); });
        journal_.expect(listed.is_ok() && std::ranges::equal(*listed, keys) && counted.is_ok() &&
                            *counted == std::ssize(living),
                        "the home's list differs from the living members");
    }

    // Only the messages of a node that has ended may be lost without a gap.
    void check_messages_of(Membership const& member, std::vector<std::size_t> const& living)
    {
        for (Published const& one : published_) {
            bool const is_owed = one.group == member.group &&
                                 one.at > std::max(*member.since, member.last_gap) &&
                                 std::ranges::count(living, one.node) != 0;
            journal_.expect(!is_owed || member.received.contains(
                                            {static_cast<std::int64_t>(one.publisher), one.serial}),
                            "a member has received neither a message nor a later gap");
        }
    }

    janus::detail::ProgramTypes const types_{{&janus::detail::grain_type_of<Editor>},
                                             {&janus::type_info<NewsMsg>::wire}};
    janus::detail::SeededRandom random_;
    Journal journal_;
    std::deque<Membership> members_;
    std::vector<Published> published_;
    std::map<std::pair<NodeId, std::int64_t>, std::int64_t> serials_; // by publisher and group
    std::set<std::size_t> started_;
    Duration end_; // shortly after the last scheduled fault has begun
    bool is_over_ = false;
    world_test::Cluster sim_;
    World& world_ = sim_.world;
};

} // namespace

} // namespace group_test

std::string world_test::run_groups(std::uint64_t seed,
                                   std::optional<janus::detail::PlantedBug> planted,
                                   std::vector<std::string>* log)
{
    group_test::GroupWorkload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log();
    }
    return problem;
}
