// Each group has a Home on one node, which orders its messages, and a Relay on each node with
// members. All of a node's homes and relays run in one cell, the GroupService.

#include "group/groups.hpp"

#include <deque>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/group.hpp>
#include <janus/spawn.hpp>

#include "actor/activation.hpp"
#include "actor/condition_wait.hpp"
#include "actor/signals.hpp"
#include "message/delivery.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/simulation_observer.hpp"
#include "node/node.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/link/link.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "roles/cluster_member.hpp"
#include "roles/cluster_module.hpp"
#include "wire/wire_layout.hpp"

janus::WireMessage const janus::type_info<janus::GroupEvent>::wire = wire_message<GroupEvent>();

namespace janus::detail {
namespace groups {

// -- limits, and the sending of frames

// Messages are dropped once this much waits for one node or one home. It is four times the amount
// at which `send` pauses, so that other traffic alone causes no `Gap`.
constexpr std::size_t max_queued_bytes = std::size_t{16} << 20;
constexpr std::size_t max_name_bytes = 4'096; // the name is part of every frame
// A call must be able to outlast the eviction of a home's node, which takes several seconds.
constexpr Duration call_timeout = seconds(30);
// Changes of presence are merged for this long, so that a wave of reconnections costs each member
// only a few events. Members and nodes that are behind are checked at the same interval.
constexpr Duration flush_interval = milliseconds(100);
// Each signal counts as this many deliveries, so that a turn gives one member fewer messages than
// that member handles in its own turn.
constexpr std::size_t signal_cost = 64;
// The cell's backlog counts the queued work, so publishers pause as they do for a full mailbox.
constexpr ActorKind service_kind{"groups", MailboxLimits()};

// A member lists this service in the membership view. A member without it runs a program that is
// not linked with groups, so it cannot be a home, and no home waits for its announcement.
constexpr std::string_view service_name = "janus.groups";

// Takes the place of dropped publications, and reaches the members as `Gap`.
Publication const marker{.dropped = true};

template <class Range> List<String> list_of(Range&& keys)
{
    List<String> list;
    std::ranges::for_each(keys, [&](String const& key) { list.push(key); });
    return list;
}

// A multiset of presence keys, which reports the first and the last holder of each.
struct KeyCounts {
    std::map<String, std::int64_t> holders;

    void add(String const& key, List<String>& added)
    {
        if (!key.is_empty() && ++holders[key] == 1) {
            added.push(key);
        }
    }
    void remove(String const& key, List<String>& removed)
    {
        if (!key.is_empty() && --holders.at(key) == 0) {
            removed.push(key);
            holders.erase(key);
        }
    }
    List<String> sorted() const { return list_of(std::views::keys(holders)); }
};

// Sends frames, in order for each node. It is thread-safe, so that a publisher can send straight to
// the group's home.
struct Sender {
    Runtime& runtime;
    Peers* const peers; // null outside of a cluster
    Address const service;
    std::function<void(NodeId self, GroupFrame)> const to_self;
    Lock lock{};
    NodeId self = 0;
    NodeId first_publisher = 0; // this node's id when it first sent a publication
    List<NodeId> candidates{};
    std::set<String> owed_markers{}; // the groups for which a publication has been dropped

    // Only the service changes `self` and `candidates`, so it calls these three without the lock.
    NodeId home_of(String const& group) const { return choose_home(candidates, group); }
    bool is_behind(NodeId node) const
    {
        return node != self &&
               peers->directory().of(node).handle.peer->backpressure().queued_bytes() >=
                   max_queued_bytes;
    }
    void send(NodeId node, GroupFrame frame) const
    {
        if (node == 0) {
            return;
        }
        if (node == self) {
            return to_self(self, std::move(frame));
        }
        // The frame counts at once, because a publisher can be much faster than the peer.
        PeerHandle const handle = peers->directory().of(node).handle;
        auto const size = sizeof frame + std::visit([](auto& f) { return footprint(f); }, frame);
        handle.peer->backpressure().count_posted(size);
        handle.post([id = self, size, frame = std::move(frame)](Peer& peer) {
            peer.backpressure().count_arrived(size);
            if (peer.context().self != id) {
                return; // The frames of a former id must not use the links of a rejoined node.
            }
            std::string bytes = std::visit([](auto const& f) { return to_frame(f); }, frame);
            if (bytes.size() > FrameReader::max_member_frame) {
                return peer.context().runtime.warn(
                    "the keys of a group take more than 64 MiB and cannot be sent to other nodes; "
                    "use shorter keys, or split the group");
            }
            peer.send_frame(BulkLane::features, std::move(bytes));
        });
    }

    // Returns the peer or service in which publications wait for the group's home, if it has one.
    Address queue_for(String const& group)
    {
        LockGuard const guard(lock);
        NodeId const home = home_of(group);
        return home == 0      ? Address{}
               : home == self ? service
                              : Address{&peers->cell_for(home), peer_generation, 0};
    }
    // Sends an owed marker, and returns the home. Returns 0 if there is none, or it is behind.
    NodeId ready_home(String const& group)
    {
        NodeId const home = home_of(group);
        if (home == 0 || is_behind(home)) {
            return 0;
        }
        if (owed_markers.erase(group) != 0) {
            send(home, GroupPublish{group, marker});
        }
        return home;
    }
    void publish(GroupPublish frame)
    {
        LockGuard const guard(lock);
        if (NodeId const home = ready_home(frame.group)) {
            first_publisher = first_publisher != 0 ? first_publisher : self;
            send(home, std::move(frame));
        } else if (owed_markers.insert(frame.group).second) {
            wake(*service.cell); // the service's timer then sends the marker
        }
    }
};

// -- the home of a group

// Gives a group's messages their order, forwards them to the relays, and merges the relays' keys.
// It is paused until all nodes agree that this node is the home.
struct Home {
    struct Subscriber {
        std::uint64_t version = 0;
        std::int64_t count = 0;
        std::set<String> keys;
        bool wants_keys = false;
        bool is_behind = false; // messages and keys are skipped until the node has caught up
    };
    Sender& out;
    String const group;
    std::map<NodeId, Subscriber> relays{};
    KeyCounts keys{}; // the holders are relays
    std::set<NodeId> publishers{};
    std::uint64_t published = 0;
    bool is_paused = true;
    std::deque<std::pair<NodeId, Publication>> held{}; // these two wait for the end of a pause
    std::vector<std::pair<NodeId, GroupQuery>> queries{};
    std::size_t held_bytes = 0;

    void resume()
    {
        is_paused = false;
        held_bytes = 0;
        for (auto& [node, relay] : relays) {
            resynchronize(node, relay);
        }
        for (auto const& [node, publication] : std::exchange(held, {})) {
            forward(publication);
        }
        for (auto const& [node, query] : std::exchange(queries, {})) {
            on(node, query);
        }
    }
    void resynchronize(NodeId node, Subscriber& relay)
    {
        relay.is_behind = false;
        out.send(node, GroupAck{group, relay.version, /*gap=*/true});
        if (relay.wants_keys) {
            out.send(node, GroupKeys{group, /*complete=*/true, keys.sorted()});
        }
    }
    void send_unless_behind(NodeId node, Subscriber& relay, GroupFrame const& frame)
    {
        relay.is_behind = relay.is_behind || out.is_behind(node);
        if (!relay.is_behind) {
            out.send(node, frame);
        }
    }
    void forward(Publication const& publication)
    {
        auto* const sim = out.runtime.sim_observer();
        GroupMessage const message{group, publication,
                                   sim ? sim->home_forwards(out.runtime, group.view()) : 0};
        for (auto& [node, relay] : relays) {
            send_unless_behind(node, relay, message);
        }
    }

    void on(NodeId from, GroupPublish frame)
    {
        publishers.insert(from);
        ++published;
        if (!is_paused) {
            return forward(frame.publication);
        }
        // The oldest publications are dropped, because the gap after the pause takes their place.
        for (; held_bytes >= max_queued_bytes; held.pop_front()) {
            held_bytes -= held.front().second.size();
        }
        held_bytes += frame.publication.size();
        held.emplace_back(from, std::move(frame.publication));
    }
    void on(NodeId from, GroupQuery const& frame)
    {
        if (is_paused) {
            queries.emplace_back(from, frame);
        } else {
            out.send(from, GroupList{frame.number, summary().members,
                                     frame.wants_keys ? keys.sorted() : List<String>()});
        }
    }
    void on(NodeId from, GroupMembers const& frame)
    {
        if (frame.count <= 0) {
            return remove_relay(from);
        }
        Subscriber& relay = relays[from];
        relay.version = frame.version;
        relay.count = frame.count;
        // A relay that registers again gets the whole list below, and so needs no changes.
        relay.wants_keys = relay.wants_keys && !frame.complete;
        update_keys(relay, frame);
        bool const had_keys = std::exchange(relay.wants_keys, frame.wants_keys);
        if (!is_paused) {
            out.send(from, GroupAck{group, relay.version});
            if (relay.wants_keys && !had_keys) {
                out.send(from, GroupKeys{group, /*complete=*/true, keys.sorted()});
            }
        }
    }
    // Keys are added before others are removed, so that a key which stays is never absent.
    void update_keys(Subscriber& relay, GroupMembers const& frame)
    {
        GroupKeys change{group};
        auto const former = frame.complete ? std::exchange(relay.keys, {}) : std::set<String>();
        for (String const& key : frame.added) {
            if (relay.keys.insert(key).second) {
                keys.add(key, change.added);
            }
        }
        for (String const& key : frame.removed) {
            if (relay.keys.erase(key) != 0) {
                keys.remove(key, change.removed);
            }
        }
        for (String const& key : former) {
            keys.remove(key, change.removed);
        }
        if (is_paused || (change.added.is_empty() && change.removed.is_empty())) {
            return;
        }
        for (auto& [node, other] : relays) {
            if (other.wants_keys) {
                send_unless_behind(node, other, change);
            }
        }
    }
    void remove_relay(NodeId node)
    {
        if (auto removed = relays.extract(node)) {
            update_keys(removed.mapped(), {.complete = true});
        }
    }
    // Forgets a node that is lost or has chosen another home.
    void remove_node(NodeId node)
    {
        if (!out.runtime.should_inject(bugs::keeps_lost_members)) {
            remove_relay(node);
        }
        std::erase_if(queries, [&](auto const& one) { return one.first == node; });
        std::erase_if(held, [&](auto const& one) {
            held_bytes -= one.first == node ? one.second.size() : 0;
            return one.first == node;
        });
        if (publishers.erase(node) != 0 && !is_paused) {
            forward(marker); // the node's last publications may not have arrived
        }
    }
    GroupOverview::Summary summary() const
    {
        GroupOverview::Summary made{group, 0, relays.size(), published};
        for (auto const& [node, relay] : relays) {
            made.members += relay.count;
        }
        return made;
    }
};

// -- the relay on a node with members

// Registers this node's members with the home, and fills their mailboxes. It never waits for a
// member. One whose mailbox is full misses messages, and gets `Gap` when it has caught up.
struct Relay {
    using Keys = std::shared_ptr<List<String> const>; // sorted
    struct Member {
        Address actor;
        std::uint64_t monitor; // the number of the service's monitor on the actor
        enum { joining, current, behind } state = joining;
        bool wants_presence = false;
        String key{};
        Keys reported_keys{}; // from the member's last `Presence`; null before the first
    };
    struct Join {
        std::uint64_t version;
        Address actor;
        Reply<void> reply;
    };
    Sender& out;
    String const group;
    GroupType const& type;
    std::vector<Member> members{};
    std::unordered_map<std::uint32_t, std::size_t> positions{}; // by the number of the Pid
    KeyCounts own_keys{};                                       // the holders are members
    std::deque<Join> joins{};
    NodeId home = 0;
    std::uint64_t version = 0;      // of the last GroupMembers
    std::uint64_t registration = 0; // the version of a registration that is not yet acknowledged
    std::optional<std::set<String>> all_keys{}; // empty until the home has sent them
    Keys sorted_keys{};                         // `all_keys`, or null if that has changed since
    bool wants_keys = false;
    // These three are the work for the next `flush`.
    bool has_new_presence = false;
    bool has_gap = false;
    bool has_member_behind = false;

    Member* find(Address actor)
    {
        auto const found = positions.find(actor.number);
        return found != positions.end() ? &members[found->second] : nullptr;
    }
    void join(Address actor, std::uint64_t monitor, String key, bool presence, Reply<void> reply)
    {
        if (positions.try_emplace(actor.number, members.size()).second) {
            members.push_back({actor, monitor});
        }
        Member& member = *find(actor);
        GroupMembers change;
        own_keys.add(key, change.added);
        own_keys.remove(std::exchange(member.key, key), change.removed);
        member.wants_presence = presence;
        wants_keys = wants_keys || presence;
        if (version == 0) {
            register_at_home();
        } else {
            report(std::move(change));
        }
        joins.push_back({version, actor, std::move(reply)});
    }
    void leave(Member& member)
    {
        GroupMembers change;
        own_keys.remove(member.key, change.removed);
        positions[members.back().actor.number] = positions[member.actor.number];
        positions.erase(member.actor.number);
        std::swap(member, members.back());
        members.pop_back();
        report(std::move(change));
        for (; members.empty() && !joins.empty(); joins.pop_front()) {
            joins.front().reply.fail(AskError{AskError::ActorDead{}});
        }
    }
    void register_at_home()
    {
        home = out.home_of(group);
        report({.complete = true, .added = own_keys.sorted()});
        registration = version;
    }
    // Versions are unique on the node, so that a relay ignores what was meant for an earlier relay.
    void report(GroupMembers change)
    {
        change.group = group;
        change.version = version = out.runtime.new_monitor();
        change.count = std::ssize(members);
        change.wants_keys = wants_keys;
        out.send(home, std::move(change));
    }

    void on(NodeId from, GroupAck const& frame)
    {
        if (from != home || frame.version < registration) {
            return;
        }
        if (std::exchange(registration, 0) != 0 || frame.gap) {
            has_gap = has_gap || !out.runtime.should_inject(bugs::hides_gap);
        }
        for (; !joins.empty() && joins.front().version <= frame.version; joins.pop_front()) {
            flush_gap(); // the new member has missed nothing
            Member* const member = find(joins.front().actor);
            if (member == nullptr) {
                joins.front().reply.fail(AskError{AskError::ActorDead{}});
                continue;
            }
            if (member->state == Member::joining) {
                start(*member);
            }
            has_new_presence = has_new_presence || member->wants_presence;
            joins.front().reply.ok();
        }
    }
    void on(NodeId from, GroupMessage const& frame)
    {
        if (from != home || registration != 0) {
            return;
        }
        auto const message =
            from_publication(frame.publication, *type.payload, out.runtime, out.peers);
        if (message == nullptr) {
            has_gap = true;
            return;
        }
        flush_gap();
        for (Member& member : members) {
            if (catch_up(member) && check_capacity(member, level_of(*message))) {
                post_unlimited(member.actor, type.copy(message->payload()));
                if (auto* const sim = out.runtime.sim_observer()) [[unlikely]] {
                    sim->member_receives(out.runtime, member.monitor, frame.stamp);
                }
            }
        }
    }
    void on(NodeId from, GroupKeys const& frame)
    {
        if (from != home || registration != 0 || (!frame.complete && !all_keys)) {
            return;
        }
        (frame.complete ? all_keys.emplace() : *all_keys)
            .insert(frame.added.begin(), frame.added.end());
        std::ranges::for_each(frame.removed, [&](String const& key) { all_keys->erase(key); });
        sorted_keys = nullptr;
        has_new_presence = true;
    }

    void start(Member& member)
    {
        member.state = Member::current;
        if (auto* const sim = out.runtime.sim_observer()) [[unlikely]] {
            sim->member_starts(out.runtime, member.monitor);
        }
    }
    // Marks the member as behind unless its mailbox has this much capacity.
    bool check_capacity(Member& member, Level level)
    {
        if (has_capacity(member.actor, level)) {
            return true;
        }
        member.state = Member::behind;
        has_member_behind = true;
        return false;
    }
    static Level level(GroupEvent const& event)
    {
        return one_message + weight_of_bytes(sizeof(Envelope) + footprint(event));
    }
    void post_gap(Member& member)
    {
        if (GroupEvent const gap{GroupEvent::Gap{}}; check_capacity(member, level(gap))) {
            post_unlimited(member.actor, make_envelope<GroupEvent>(gap));
            start(member);
        }
    }
    // Returns whether the member is current. It has caught up when its mailbox is half empty. If
    // one free place were enough, a slow member would receive nothing but gaps.
    bool catch_up(Member& member)
    {
        if (member.state == Member::behind) {
            auto const& max = member.actor.cell->kind.load(std::memory_order_relaxed)->limits;
            // A Level has the number of messages in its upper half, and their weight in the lower.
            if (check_capacity(member,
                               Level{std::max(max.messages / 2, 1U)} << 32 | max.weight / 2)) {
                post_gap(member);
            }
        }
        return member.state == Member::current;
    }
    void flush_gap()
    {
        if (std::exchange(has_gap, false)) {
            for (Member& member : members) {
                if (member.state == Member::current) {
                    post_gap(member);
                }
            }
        }
    }
    GroupEvent presence_since(Keys const& before) const
    {
        auto const only_in = [](List<String> const& first, List<String> const& second) {
            std::vector<String> only;
            std::ranges::set_difference(first, second, std::back_inserter(only));
            return list_of(only);
        };
        List<String> const none, &now = *sorted_keys, &then = before ? *before : none;
        return {GroupEvent::Presence{only_in(now, then), only_in(then, now), now}};
    }
    // Delivers what has been merged since the last call, as far as the mailboxes have capacity.
    void flush()
    {
        flush_gap();
        has_new_presence = has_member_behind = false;
        if (all_keys && !sorted_keys) {
            sorted_keys = std::make_shared<List<String> const>(list_of(*all_keys));
        }
        // Most members have seen the same list. The map owns the lists, so no address is reused.
        std::map<Keys, GroupEvent> events;
        for (Member& member : members) {
            Keys& seen = member.reported_keys;
            if (!catch_up(member) || !member.wants_presence || !sorted_keys ||
                seen == sorted_keys) {
                continue;
            }
            GroupEvent const& event =
                events.contains(seen) ? events[seen] : events[seen] = presence_since(seen);
            auto const& change = as<GroupEvent::Presence>(event);
            if (seen && change.joined.is_empty() && change.left.is_empty()) {
                seen = sorted_keys;
            } else if (has_capacity(member.actor, level(event))) {
                post_unlimited(member.actor, make_envelope<GroupEvent>(event));
                seen = sorted_keys;
            } else {
                has_member_behind = true;
            }
        }
    }
};

} // namespace groups

// -- the cell that runs a node's homes and relays

// Handles frames, requests and views in the order in which they were posted.
class GroupService final : public SignalBody {
    using Home = groups::Home;
    using Relay = groups::Relay;

public:
    groups::Sender out;

    GroupService(Cell& own, Peers* peers, GroupView const& view)
        : SignalBody(own),
          out{*own.runtime, peers, address_of(own),
              [this](NodeId self, GroupFrame frame) { post_frame(self, self, std::move(frame)); }}
    {
        own.kind.store(&groups::service_kind, std::memory_order_relaxed);
        set_view(view); // so that the first announcement precedes the first publication
    }

    // -- any thread

    template <class F> void post(F task, Level level = one_message)
    {
        if (cell().backlog.fetch_add(level) == 0) {
            out.runtime.begin_pending();
        }
        post_call(out.service, make_call([this, task = std::move(task), level](Cell&) mutable {
                      task();
                      if (cell().backlog.fetch_sub(level) == level) {
                          out.runtime.end_pending();
                      }
                  }));
    }
    // `self` is the member id under which this node has received the frame. Other nodes do not
    // pause for this queue, so only dropping can limit it. A marker that ends the queue stands for
    // any number of dropped publications.
    void post_frame(NodeId self, NodeId from, GroupFrame frame)
    {
        Level level = one_message;
        std::optional<Marker> marker;
        std::visit(
            [&]<class F>(F& content) {
                if constexpr (requires { content.publication; }) {
                    if (weight_of(cell().backlog.load()) > groups::service_kind.limits.weight) {
                        content.publication = groups::marker;
                        marker.emplace(F::kind, content.group);
                    }
                    level += weight_of_bytes(sizeof frame + content.publication.size());
                }
            },
            frame);
        if (LockGuard const guard(lock_); !marker) {
            last_markers_.erase(from);
        } else if (!last_markers_[from].insert(*marker).second) {
            return;
        }
        post(
            [=, this, frame = std::move(frame)]() mutable {
                if (marker) {
                    LockGuard const guard(lock_);
                    last_markers_[from].erase(*marker);
                }
                if (self == view_.self && view_.is_live(from)) {
                    std::visit([&](auto& content) { on(from, std::move(content)); }, frame);
                }
            },
            level);
    }
    GroupOverview survey()
    {
        post([this] { update_overview(); });
        LockGuard const guard(lock_);
        return overview_;
    }

    // -- the service's turn

    void join(String const& group, GroupType const& type, Address actor, std::uint64_t monitor,
              String key, bool wants_presence, Reply<void> reply)
    {
        Relay& relay = relays_.try_emplace(group, Relay{out, group, type}).first->second;
        if (relay.find(actor) != nullptr) {
            demonitor(actor, monitor); // the first monitor identifies the member in a simulation
        } else {
            monitored_[monitor] = group;
        }
        relay.join(actor, monitor, std::move(key), wants_presence, std::move(reply));
    }
    void leave(String const& group, Address actor)
    {
        auto const relay = relays_.find(group);
        if (auto* const member = relay != relays_.end() ? relay->second.find(actor) : nullptr) {
            demonitor(actor, member->monitor);
            relay->second.leave(*member);
            if (relay->second.members.empty()) {
                relays_.erase(relay);
            }
        }
    }
    // A query cannot use `Peers::call`, because the home may be this node, or may change.
    void ask_home(GroupQuery query, Reply<GroupList> reply)
    {
        query.number = ++last_query_;
        auto done = [this, query, reply](Result<GroupList> list) mutable {
            if (list.is_ok()) {
                reply.send(std::move(*list));
            } else if (!reply.reply_slot()->is_abandoned()) {
                ask_home(query, std::move(reply));
            }
        };
        queries_.open<GroupList>(query.number, groups::call_timeout + seconds(1), std::move(done));
        out.send(out.home_of(query.group), query);
    }
    void set_view(GroupView view)
    {
        GroupView const before = std::exchange(view_, std::move(view));
        bool const has_rejoined = view_.self != before.self;
        bool const has_new_homes = has_rejoined || view_.candidates != before.candidates;
        if (has_rejoined) {
            announced_.clear();
            former_.clear();
            homes_.clear();
        } else if (has_new_homes) {
            former_.push_back({before.candidates, before.version});
        }
        update_homes(before);
        // Every version is announced, because this node may have skipped one with other candidates.
        if (!has_new_homes && view_.version == before.version && view_.active == before.active) {
            return;
        }
        GroupCandidates announcement{view_.candidates, view_.version};
        {
            LockGuard const guard(out.lock);
            out.self = view_.self;
            out.candidates = view_.candidates;
            announcement.lost = out.first_publisher != 0 && out.first_publisher != out.self;
        }
        for (auto& [group, relay] : relays_) {
            if (has_rejoined || relay.home != out.home_of(group)) {
                relay.register_at_home();
            }
        }
        if (has_new_homes) {
            queries_.fail_all(); // repeats each query at its present home
        }
        for (NodeId const node : view_.active) {
            out.send(node, announcement);
        }
    }

private:
    using Marker = std::pair<FrameKind, String>; // the kind of its frame, and its group

    void demonitor(Address actor, std::uint64_t monitor)
    {
        monitored_.erase(monitor);
        post_signal_about(actor, Signal::Kind::demonitor, out.service, monitor);
    }
    template <class F> void for_each_home(F change)
    {
        for (auto home = homes_.begin(); home != homes_.end();) {
            change(home->second);
            home = settle(home->second) ? homes_.erase(home) : std::next(home);
        }
    }
    void update_homes(GroupView const& before)
    {
        std::erase_if(former_, [&](GroupCandidates const& former) {
            auto const has_passed = [&](NodeId node) {
                return announced_.contains(node) && announced_[node].version >= former.version;
            };
            // A failover of the store can make the versions start again from a lower one.
            return former.version > view_.version ||
                   (!view_.active.empty() && std::ranges::all_of(view_.active, has_passed));
        });
        std::erase_if(announced_, [&](auto const& one) { return !view_.is_live(one.first); });
        for_each_home([&](Home& home) {
            home.is_paused = home.is_paused || view_.active.empty();
            for (NodeId const node : before.live) {
                if (!view_.is_live(node)) {
                    home.remove_node(node);
                }
            }
            resume_if_agreed(home);
        });
    }
    // Resumes a paused home once every active node has announced that this node is the group's
    // home. A home that already runs need not wait for a node that has just become active, because
    // that node's first announcement precedes its first publication. A delayed announcement does
    // not count if the group has had another home since, which may have forwarded later
    // publications.
    void resume_if_agreed(Home& home)
    {
        auto const is_here = [&](GroupCandidates const& one) {
            return one.nodes == view_.candidates ||
                   choose_home(one.nodes, home.group) == view_.self;
        };
        auto const agrees = [&](GroupCandidates const& one) {
            return is_here(one) && std::ranges::all_of(former_, [&](auto const& former) {
                       return former.version <= one.version || is_here(former);
                   });
        };
        if (home.is_paused && choose_home(view_.candidates, home.group) == view_.self &&
            std::ranges::all_of(view_.active, [&](NodeId n) { return announced_.contains(n); }) &&
            std::ranges::all_of(std::views::values(announced_), agrees)) {
            home.resume();
        }
    }
    // Records the work for the timer. Returns true if the home is empty and may be erased.
    bool settle(Home const& home)
    {
        auto const relays = std::views::values(home.relays);
        if (!home.is_paused && std::ranges::any_of(relays, &Home::Subscriber::is_behind)) {
            homes_behind_.insert(home.group);
        }
        return home.relays.empty() && home.held.empty() && home.queries.empty();
    }
    void settle(Relay const& relay)
    {
        bool const has_changes = relay.has_gap || relay.has_new_presence;
        if (has_changes || relay.has_member_behind) {
            relays_to_flush_.insert(relay.group);
        }
        if (has_changes && !std::exchange(delays_idleness_, true)) {
            out.runtime.begin_pending();
        }
    }

    // A node registers with its new homes before it announces them, so a home that all nodes have
    // announced knows all of its members.
    void on(NodeId from, GroupCandidates frame)
    {
        bool const needs_marker = frame.lost && !announced_.contains(from);
        announced_[from] = frame;
        for_each_home([&](Home& home) {
            if (choose_home(frame.nodes, home.group) != view_.self) {
                home.is_paused = true;
                home.remove_node(from);
            } else if (home.is_paused) {
                resume_if_agreed(home); // causes a gap anyway
            } else if (needs_marker) {
                home.on(from, GroupPublish{home.group, groups::marker});
            }
        });
    }
    void on(NodeId, GroupList frame) { queries_.on_reply(std::move(frame)); }
    template <class F> void on(NodeId from, F frame)
    {
        if constexpr (requires(Home& home) { home.on(from, frame); }) {
            auto const [home, is_new] = homes_.try_emplace(frame.group, out, frame.group);
            home->second.on(from, std::move(frame));
            if (is_new) {
                resume_if_agreed(home->second);
            }
            if (settle(home->second)) {
                homes_.erase(home);
            }
        } else if (auto const relay = relays_.find(frame.group); relay != relays_.end()) {
            relay->second.on(from, frame);
            turn_cost_ += std::is_same_v<F, GroupMessage> ? relay->second.members.size() : 0;
            settle(relay->second);
        }
    }

    // Keeps the 20 largest groups. Each call looks at the next 2,000 homes, which delays the groups
    // by less than a millisecond.
    void update_overview()
    {
        std::map<String, GroupOverview::Summary> seen;
        for (auto const& known : overview_.largest) {
            if (auto const home = homes_.find(known.group); home != homes_.end()) {
                seen[known.group] = home->second.summary();
            }
        }
        auto home = homes_.lower_bound(next_surveyed_);
        for (int visited = 0; visited < 2'000 && home != homes_.end(); ++visited, ++home) {
            seen[home->first] = home->second.summary();
        }
        next_surveyed_ = home != homes_.end() ? home->first : String();
        auto const all = std::views::values(seen);
        std::vector largest(all.begin(), all.end());
        std::ranges::stable_sort(largest, std::greater(), &GroupOverview::Summary::members);
        largest.resize(std::min<std::size_t>(largest.size(), 20));
        LockGuard const guard(lock_);
        overview_ = {homes_.size(), std::move(largest)};
    }

    std::string_view name() const noexcept override { return "groups"; }
    Turn begin() override { return Turn::continues; }
    // Signals are only queued here, because a turn cannot yield between two signals.
    Turn handle(std::unique_ptr<Signal> signal) override
    {
        if (signal->kind == Signal::Kind::call || signal->kind == Signal::Kind::down) {
            queue_.push_back(std::move(signal));
        } else {
            refuse_signal(*signal);
        }
        return Turn::continues;
    }
    bool has_work() noexcept override
    {
        return !queue_.empty() || queries_.has_work() || timer_.has_fired() ||
               (!timer_.is_running() && needs_timer());
    }
    Turn work() override
    {
        if (timer_.take_fired()) {
            on_timer();
        }
        queries_.expire();
        auto const max_cost = ClusterThresholds::max_group_turn_cost();
        for (turn_cost_ = 0; !queue_.empty() && turn_cost_ < max_cost; queue_.pop_front()) {
            Signal const& signal = *queue_.front();
            turn_cost_ += groups::signal_cost;
            if (signal.kind == Signal::Kind::call) {
                signal.work->run(cell());
            } else if (auto const group = monitored_.extract(signal.monitor)) {
                leave(group.mapped(), signal.from);
            }
        }
        release_waiting(cell());
        if (needs_timer()) {
            timer_.start(groups::flush_interval);
        }
        return Pacing::try_yield(cell()) ? Turn::over : Turn::continues;
    }
    bool needs_timer()
    {
        LockGuard const guard(out.lock);
        return !relays_to_flush_.empty() || !homes_behind_.empty() || !out.owed_markers.empty();
    }
    void on_timer()
    {
        for (String const& group : std::exchange(relays_to_flush_, {})) {
            if (auto const relay = relays_.find(group); relay != relays_.end()) {
                relay->second.flush();
                settle(relay->second);
            }
        }
        for (String const& group : std::exchange(homes_behind_, {})) {
            if (auto const home = homes_.find(group); home != homes_.end()) {
                for (auto& [node, relay] : home->second.relays) {
                    if (!home->second.is_paused && relay.is_behind && !out.is_behind(node)) {
                        home->second.resynchronize(node, relay);
                    }
                }
                settle(home->second);
            }
        }
        if (std::exchange(delays_idleness_, false)) {
            out.runtime.end_pending();
        }
        LockGuard const guard(out.lock);
        std::ranges::for_each(std::set(out.owed_markers), [&](auto& g) { out.ready_home(g); });
    }

    GroupView view_;
    std::map<NodeId, GroupCandidates> announced_; // the last announcement of each node
    std::vector<GroupCandidates> former_; // this node's own, until all nodes have passed them
    std::map<String, Home> homes_;
    std::map<String, Relay> relays_;
    std::set<String> homes_behind_, relays_to_flush_;
    std::unordered_map<std::uint64_t, String> monitored_; // the group, by the monitor's number
    FrameCalls queries_{cell()};
    std::uint64_t last_query_ = 0;
    std::deque<std::unique_ptr<Signal>> queue_;
    std::size_t turn_cost_ = 0; // in deliveries
    PeerTimer timer_{cell()};
    bool delays_idleness_ = false; // `cluster.idle()` waits for the next flush
    String next_surveyed_;
    Lock lock_;                                       // guards the next two
    std::map<NodeId, std::set<Marker>> last_markers_; // no other frame of the node follows these
    GroupOverview overview_;
};

// -- the choice of homes, and the node's module

GroupView GroupView::of(MembershipView const& membership, NodeId self)
{
    GroupView view{self, membership.view};
    bool const is_active = membership.is_active(self);
    String const service(groups::service_name);
    List<NodeId> draining;
    for (Member const& member : membership.members) {
        if (member.is_live()) {
            view.live.push_back(member.id);
        }
        if (is_active && member.status == Member::active &&
            member.program.actors.contains(service)) {
            view.active.push_back(member.id);
            (member.is_draining ? draining : view.candidates).push(member.id);
        }
    }
    view.candidates = view.candidates.is_empty() ? draining : view.candidates;
    return view;
}

NodeId choose_home(List<NodeId> const& candidates, String const& group)
{
    TypeHash hash;
    hash.add(group.view());
    std::pair<std::uint64_t, NodeId> best{0, 0};
    for (NodeId const node : candidates) {
        // This is the finalizer of SplitMix64. FNV-1a alone gives similar scores to similar ids.
        std::uint64_t score = hash.value() + node * 0x9E37'79B9'7F4A'7C15U;
        score = (score ^ score >> 30) * 0xBF58'476D'1CE4'E5B9U;
        score = (score ^ score >> 27) * 0x94D0'49BB'1331'11EBU;
        best = std::max(best, {score ^ score >> 31, node});
    }
    return best.second;
}

void Groups::start(NodeStage stage)
{
    if (stage == NodeStage::objects) {
        Runtime& runtime = node_.runtime();
        runtime.slots.set(this);
        runtime.slots.set<GroupSurvey>(this);
        runtime.get<ClusterModule>().add_extension(*this);
    }
}

void Groups::attach(ClusterMember& member)
{
    JANUS_ASSERT(service_ == nullptr);
    Peers& peers = member.peers();
    peers_ = &peers;
    view_ = {};
    auto const handler = [this](Peer& peer, GroupFrame frame) {
        service().post_frame(peer.context().self, peer.context().node, std::move(frame));
    };
    [&]<class... F>(std::variant<F...>) { (peers.frames().add<F>(handler), ...); }(GroupFrame());
}

void Groups::add_services(MemberProgram& program) const
{
    program.actors.push(String(groups::service_name));
}

void Groups::on_view_changed(ViewChange const& change)
{
    LockGuard const guard(lock_);
    view_ = GroupView::of(change.after, change.self);
    if (GroupService* const started = service_) {
        started->post([started, view = view_] { started->set_view(view); });
    }
}

GroupOverview Groups::survey()
{
    return service_ != nullptr ? service().survey() : GroupOverview();
}

GroupService& Groups::service()
{
    if (service_ == nullptr) {
        if (LockGuard const guard(lock_); service_ == nullptr) {
            service_ = &start_service<GroupService>(node_.runtime(), peers_, view_);
        }
    }
    return *service_;
}

void Groups::publish(GroupPublish frame)
{
    service().out.publish(std::move(frame));
}

Address Groups::queue_for(String const& group)
{
    return service().out.queue_for(group);
}

// -- the members of `janus::Group`, in the turn of their caller

static GroupService& own_group_service()
{
    if (is_client(current_runtime())) {
        panic("P004", "a client cannot use groups; ask a grain to do it");
    }
    return current_runtime().get<Groups>().service();
}

// Returns the name by which all nodes know the group.
static String group_id(GroupName const& group)
{
    PayloadOperations const& type = *group.type->payload;
    return fmt::format("{}\n{}", type.wire ? type.wire->name : type.type_name, group.name.view());
}

void check_group_name(String const& name, std::source_location where)
{
    if (auto const size = name.view().size(), max = groups::max_name_bytes; size > max) {
        panic("P004", fmt::format("the name of a group has {} bytes; use at most {}", size, max),
              where);
    }
}

Task<Result<void>> join_group(GroupName group, Address member, String key, bool wants_presence,
                              std::source_location where)
{
    if (member.is_grain()) {
        panic("P004",
              "a grain cannot join a group, because it would miss messages while it is inactive; "
              "let an actor join and send to the grain",
              where);
    } else if (is_elsewhere(member)) {
        panic("P004",
              "an actor on another node cannot be added to a group; let it call `join` itself",
              where);
    } else if (!is_alive(member)) {
        co_return AskError{AskError::ActorDead{}};
    } else if (member.cell->kind.load()->limits.policy == MailboxPolicy::drop_oldest) {
        panic("P004",
              "an actor with the mailbox policy `.drop_oldest` cannot join a group, because it "
              "would lose messages without a `Gap`; choose another policy",
              where);
    }
    GroupService& service = own_group_service();
    auto const reply = Reply<void>::create();
    // The caller creates the monitor, so that it belongs to the incarnation that is joining.
    std::uint64_t const monitor = current_runtime().new_monitor();
    service.post([=, &service, id = group_id(group)] {
        service.join(id, *group.type, member, monitor, key, wants_presence, reply);
    });
    post_signal_about(member, Signal::Kind::monitor, service.out.service, monitor);
    auto waiting = reply.wait(groups::call_timeout);
    Result<void> joined = co_await waiting;
    if (joined.is_error()) {
        leave_group(group, member);
    }
    co_return joined;
}

void leave_group(GroupName const& group, Address member)
{
    if (!member.is_grain() && !is_elsewhere(member)) {
        GroupService& service = own_group_service();
        service.post([&service, id = group_id(group), member] { service.leave(id, member); });
    }
}

Address publish_to_group(GroupName const& group, Envelope* message)
{
    groups::Sender& out = own_group_service().out;
    note_outgoing(*message);
    GroupPublish frame{group_id(group), to_publication(message, out.runtime, out.peers)};
    Address const queue = out.queue_for(frame.group);
    if (EffectBuffer* const effects = current().effects) {
        // If the grain migrates, its next publication must not overtake this one.
        if (effects->receivers != nullptr) {
            effects->receivers->add(queue);
        }
        effects->hold_sending(*new AfterCommit([&out, frame] { out.publish(frame); }));
    } else {
        out.publish(std::move(frame));
    }
    if (queue.cell == nullptr || has_capacity(queue)) {
        return {};
    }
    pause_before_next_message(queue);
    return queue;
}

// A grain's turn does not wait, because it holds its publications back until it has committed.
Task<> wait_for_group_queue(Address full_queue)
{
    static constexpr Waiter cancellable{.ready = nullptr, .cancellable = true};
    if (full_queue.cell != nullptr && !is_buffer_of_grain(current().effects)) {
        Cell& cell = current_cell();
        ConditionWait waiting(cell, cancellable,
                              [&] { return capacity_or_wait(cell, full_queue); });
        co_await waiting;
    }
}

template <class T> Task<Result<T>> query_group(GroupName group, T GroupList::* answer)
{
    GroupService& service = own_group_service();
    auto const reply = Reply<GroupList>::create();
    GroupQuery const query{.group = group_id(group), .wants_keys = !std::is_integral_v<T>};
    service.post([=, &service] { service.ask_home(query, reply); });
    auto waiting = reply.wait(groups::call_timeout);
    Result<GroupList> const list = co_await waiting;
    co_return list.is_ok() ? Result<T>((*list).*answer) : Result<T>(list.error());
}

Task<Result<List<String>>> group_keys(GroupName group)
{
    return query_group(std::move(group), &GroupList::keys);
}

Task<Result<std::int64_t>> group_count(GroupName group)
{
    return query_group(std::move(group), &GroupList::count);
}

} // namespace janus::detail
