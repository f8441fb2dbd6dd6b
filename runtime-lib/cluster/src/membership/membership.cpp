// A member changes the view through a Proposal, and Membership decides what to propose in each
// phase of its life. Failover tells both what a new timeline of the store allows.

#include "membership/membership.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "membership/failure_detector.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// A joining node has no lease to wait for, and it keeps other nodes from joining.
constexpr Duration max_silence_while_joining = seconds(4);

// A node ticks and sends heartbeats more often while it joins, so that it starts quickly. The
// heartbeat interval is a little less than four ticks, so that heartbeats are one second apart.
constexpr Duration tick_interval = milliseconds(250);
constexpr Duration joining_tick_interval = milliseconds(20);
constexpr Duration heartbeat_interval = milliseconds(950);
constexpr Duration joining_heartbeat_interval = milliseconds(200);
// A node whose last heartbeat is this recent would know if it had been removed.
constexpr Duration recent_contact = milliseconds(1'500);
// A new vote needs contact with the store, because the vote could not be retracted otherwise.
constexpr Duration max_contact_age_for_vote = seconds(2);
// A joining node that is not confirmed in this time withdraws, so that other nodes can try. It
// applies again after one to three times `min_join_backoff`.
constexpr Duration confirmation_timeout = seconds(10);
constexpr Duration min_join_backoff = seconds(5);
// A node that has withdrawn also waits this long after the attempt of any other node, so that a new
// node goes first.
constexpr Duration head_start_of_new_nodes = joining_heartbeat_interval * 3;

// A heartbeat that a synchronous standby has confirmed allows queries for this long. The time
// covers the next heartbeat, even if that one is slow.
constexpr Duration query_lease = milliseconds(2'500);
// The other members wait a little longer, which allows each clock to drift by 1 %.
constexpr Duration time_to_outlast_query_lease = milliseconds(2'600);

constexpr char const* lost_writes = "the store has lost its last writes";

// Returns the longest time for which a member that `stored` lacks may still serve. Such a member
// joined last, so its period is likely that of the newest entry, even if that member is gone.
Duration max_grace_period(MembershipView const& stored, GracePeriod const& own)
{
    if (stored.members.empty()) {
        return own.max_possible();
    }
    Duration longest = std::max(own.to_record(), stored.members.back().grace_period);
    for (Member const& member : stored.members) {
        if (member.is_live()) {
            longest = std::max(longest, member.grace_period);
        }
    }
    return longest;
}

// Returns how much longer a node waits for those whose last attempt failed before its own. Nodes
// that keep failing therefore alternate, and cannot keep out one whose fault has ended.
Duration head_start_of_earlier_nodes(MembershipView const& view, String const& own_address)
{
    std::set<std::string_view> seen;
    std::int64_t earlier = 0;
    for (auto member = view.members.rbegin(); member != view.members.rend(); ++member) {
        bool const is_earlier = seen.contains(own_address.view());
        bool const is_last_attempt = seen.insert(member->address.view()).second;
        if (is_earlier && is_last_attempt && member->has_failed_to_join()) {
            ++earlier;
        }
    }
    return head_start_of_new_nodes * earlier;
}

std::string names_and_addresses(List<NodeId> const& members, MembershipView const& view)
{
    std::string text;
    for (NodeId const id : members) {
        text +=
            fmt::format(" '{}' at {}", view.find(id)->name.view(), view.find(id)->address.view());
    }
    return text.empty() ? " the others" : text;
}

} // namespace

// -- Following a failover of the store

// Failover follows the store from one timeline to the next. It decides whether this node's grains
// must end because commits may be lost, and when this node may adopt the new timeline in the
// membership table. It keeps grains from changing owners until every member has followed. Timelines
// are compared only for equality, because a former primary can take over again.
class Failover {
public:
    // `notify` is called when the store has given its verdict. It must lead to a call of `poll`.
    Failover(MembershipContext& context, TableClient const& table, std::function<void()> notify)
        : context_(context), table_(table), notify_(std::move(notify))
    {}

    // Call it when a heartbeat has found the table on another timeline, or for the first time. The
    // timeline may be adopted after `wait`.
    void begin_timeline(Duration wait)
    {
        std::uint64_t const timeline = table_.state().timeline;
        bool const is_first = seen_timelines_.empty();
        is_timeline_reused_ = has_stale_adoption_ = !seen_timelines_.insert(timeline).second;
        if (has_started_after_restore() || context_.should_inject(bugs::adopts_timeline_early)) {
            wait = Duration();
        }
        may_adopt_at_ = context_.now() + wait;
        if (!is_adopted() && !may_adopt()) {
            context_.log_once(
                LogLevel::warning,
                fmt::format(
                    "the store has failed over, and may have forgotten a member that is still "
                    "serving; no node can join for up to {} s. If you are sure that no node is "
                    "serving, as after a restore, run: janusc cluster reset",
                    wait.seconds() + 1));
        }
        if (is_first) {
            context_.store.stay_on(timeline);
            judged_timeline_ = timeline;
            return;
        }
        awaits_members_until_ = context_.now() + time_to_outlast_query_lease;
        judged_timeline_ = 0;
        is_verdict_due_ = true;
    }

    // Call it on evidence that the present timeline may lack commits.
    void on_possible_loss()
    {
        must_record_loss_ = true;
        outdate_grains();
    }

    // Call it after every successful heartbeat.
    void on_heartbeat()
    {
        std::uint64_t const lossy_timeline = table_.view().settings.lossy_timeline;
        if (lossy_timeline != context_.store.lossy_timeline) {
            outdate_grains();
        }
        if (!has_verdict()) {
            return;
        }
        context_.store.on_heartbeat();
        if (table_.state().timeline == 0) {
            return;
        }
        must_record_loss_ = must_record_loss_ && lossy_timeline != table_.state().timeline;
        bool const have_all_reported =
            std::ranges::all_of(table_.view().members, [this](Member const& member) {
                return !member.is_live() || has_reported(member.id);
            });
        if (!have_all_reported && context_.now() < awaits_members_until_) {
            return;
        }
        awaits_members_until_ = BootTime::never();
        if (!must_drop_grains()) {
            context_.store.allow(is_adopted() && have_all_reported ? FencedStore::Access::all
                                                                   : FencedStore::Access::own_rows);
        }
    }

    void poll() { following_.poll(); }
    // Decides until when queries may trust this node's server. Call it at every tick and heartbeat.
    // A former primary can commit no heartbeat once its synchronous standby has been promoted.
    // Without such a standby, only the other members can reveal the promotion.
    void update_query_lease(bool is_peer_on_other_timeline)
    {
        BootTime end = BootTime::forever();
        if (is_peer_on_other_timeline) {
            end = BootTime::never();
        } else if (table_.state().replication == Replication::synchronous) {
            end = table_.state().contact + query_lease;
        }
        context_.store.trust_server_until(context_.clock(), nanoseconds(end.nanoseconds));
    }

    // Returns whether commits and replies wait for the other members, which may know of a loss or
    // still run queries on the former primary.
    bool is_awaiting_members() const { return awaits_members_until_ != BootTime::never(); }

    // Returns whether this node has the store's verdict on the present timeline.
    bool has_verdict() const noexcept { return judged_timeline_ == table_.state().timeline; }
    // Returns whether this node knows of a possible loss that the table does not record yet.
    bool must_record_loss() const noexcept { return must_record_loss_; }
    // Returns 0 until every member that reads this node's report can also read its verdict.
    std::uint64_t timeline_to_report() const { return must_record_loss_ ? 0 : judged_timeline_; }
    // Returns whether the member has reported the present timeline.
    // On a timeline that is in use for the second time, an old report may date from the first time.
    bool has_reported(NodeId member) const
    {
        Heartbeats const& heartbeats = table_.heartbeats();
        return heartbeats.timeline_of(member) == table_.state().timeline &&
               (!is_timeline_reused_ || heartbeats.has_risen(member));
    }

    // Call it when this node begins to serve.
    void begin_serving()
    {
        grains_ = Grains::current;
        context_.store.lossy_timeline = table_.view().settings.lossy_timeline;
    }

    // Returns whether a failover since `begin_serving` may have lost commits.
    bool must_drop_grains() const noexcept { return grains_ == Grains::outdated; }
    // Call it when this node has a new member id, under which no former grain can write.
    void forget_grains() noexcept { grains_ = Grains::none; }

    // Returns whether the table has adopted its present timeline, so that nodes may join and vote.
    bool is_adopted() const
    {
        std::uint64_t const timeline = table_.state().timeline;
        return timeline == 0 ||
               (table_.view().settings.timeline == timeline && !has_stale_adoption_);
    }

    bool may_adopt() const { return context_.now() >= may_adopt_at_; }
    // Returns whether this node has started on a server that an operator has recovered to a point
    // in time. The members from before that recovery need not be waited for.
    bool has_started_after_restore() const
    {
        return table_.state().is_restored && seen_timelines_.size() == 1;
    }
    // Call it when this node has replaced the view.
    // The write has adopted the timeline if that was allowed when the request was sent.
    void on_view_written()
    {
        if (table_.state().contact >= may_adopt_at_) {
            has_stale_adoption_ = false;
        }
    }

private:
    enum class Grains : std::uint8_t { none, current, outdated };

    PolledTask<> follow_failovers()
    {
        while (true) {
            co_await until([this] { return is_verdict_due_; });
            request_verdict();
            co_await until([this] { return verdict_.has_value(); });
            if (verdict_ == FencedStore::Verdict::may_have_lost) {
                on_possible_loss();
            }
            if (verdict_ == FencedStore::Verdict::unknown) { // ask again after the next heartbeat
                BootTime const contact = table_.state().contact;
                co_await until([&] { return table_.state().contact != contact; });
                is_verdict_due_ = true;
            } else if (!is_verdict_due_) { // otherwise the store has failed over once more
                judged_timeline_ = table_.state().timeline;
            }
        }
    }

    void request_verdict()
    {
        is_verdict_due_ = false;
        verdict_.reset();
        Net& net = context_.peers.net();
        context_.store.follow_failover(table_.state().timeline, [this, &net](auto verdict) {
            net.after(0, [this, verdict] {
                verdict_ = verdict;
                notify_();
            });
        });
    }

    void outdate_grains()
    {
        if (grains_ == Grains::current && !context_.should_inject(bugs::keeps_outdated_grains)) {
            grains_ = Grains::outdated;
            context_.store.allow(FencedStore::Access::none);
        }
    }

    MembershipContext& context_;
    TableClient const& table_;
    std::function<void()> const notify_;

    std::set<std::uint64_t> seen_timelines_;
    bool is_timeline_reused_ = false; // the store has returned to an earlier timeline
    bool has_stale_adoption_ = false; // the table's adoption may date from that earlier time
    BootTime may_adopt_at_ = BootTime::forever();
    BootTime awaits_members_until_; // the end of the former timeline's query leases, or `never`

    Grains grains_ = Grains::none;
    std::uint64_t judged_timeline_ = 0;
    bool is_verdict_due_ = false;
    bool must_record_loss_ = false;
    std::optional<FencedStore::Verdict> verdict_; // the result of the running request
    PolledTask<> following_ = follow_failovers();
};

// -- Proposing a change to the view

// Proposal is a change to the stored membership view, which this node writes by compare-and-swap.
// It starts as the view that the table last returned, with the ballots that members have reported
// for that view.
class Proposal {
public:
    Proposal(MembershipContext& context, Identity const& self, TableClient const& table,
             Failover const& failover)
        : context_(context), self_(self), table_(table), failover_(failover), next_(table.view())
    {
        carry_ballots();
    }

    // Makes all members drop their grains, if this node knows that commits may be lost.
    void record_loss()
    {
        if (failover_.must_record_loss()) {
            next_.settings.lossy_timeline = table_.state().timeline;
            must_write_ = true;
        }
    }

    // Adopts the present timeline if that is needed and allowed. Returns whether the proposed view
    // has adopted it.
    // The votes of the former timeline are dropped, because their retraction may have been lost.
    bool adopt_timeline()
    {
        if (failover_.is_adopted()) {
            return true;
        }
        if (!failover_.may_adopt()) {
            return false;
        }
        next_.settings.timeline = table_.state().timeline;
        for (Member& member : next_.members) {
            if (!context_.should_inject(bugs::counts_old_votes)) {
                member.votes = {};
            }
        }
        if (failover_.has_started_after_restore()) {
            next_.evict_all(context_.wall_time());
        }
        must_write_ = true;
        return true;
    }

    // Removes the members that are provably dead or silent, and returns whether there were any. Any
    // node may do so, even one that is not a member.
    bool remove_the_dead()
    {
        if (next_.count_live() == 0) { // the adoption may have evicted all members
            return next_.view != table_.view().view;
        }
        Heartbeats const& heartbeats = table_.heartbeats();
        for (Member const& member : table_.view().members) {
            if (!member.is_live() || member.id == self_.id()) {
                continue;
            }
            if (self_.has_been(member.id)) {
                next_.remove(member.id, Member::dead, Member::rejoining, context_.wall_time());
            } else if (self_.has_replaced(member) || heartbeats.has_ended(member.id)) {
                next_.remove(member.id, Member::dead, Member::proof, context_.wall_time());
            } else if (is_silent(member)) {
                silent_.push_back({member.id, heartbeats.counter_of(member.id)});
                next_.remove(member.id, Member::dead, Member::silence, context_.wall_time());
            }
        }
        return next_.view != table_.view().view;
    }

    // Lists this node as joining, unless it must wait. Returns the reason and a hint if a running
    // member conflicts with this node, and an empty string otherwise.
    std::string apply_to_join(Duration grace_period)
    {
        // A conflicting member may be dead, so only one that still sends heartbeats causes a
        // refusal.
        Member const* awaited = nullptr;
        std::size_t const active = next_.count(Member::active);
        for (Member const& member : next_.members) {
            std::string const conflict = member.is_live() ? conflict_with(member, active) : "";
            if (!conflict.empty() && table_.heartbeats().has_just_risen(member.id)) {
                return conflict;
            }
            if (!conflict.empty() && awaited == nullptr) {
                awaited = &member;
            }
        }
        if (awaited != nullptr) {
            std::string const advice =
                next_.settings.name.view() != context_.peers.cluster()
                    ? fmt::format("It belongs to the cluster '{}', so check --cluster",
                                  next_.settings.name.view())
                    : fmt::format("If you are sure that it is gone, run: janusc cluster evict {}",
                                  awaited->name.view());
            context_.log_once(
                LogLevel::info,
                fmt::format("waiting to see whether node '{}' still runs, for up to {} s. {}",
                            awaited->name.view(),
                            Heartbeats::time_to_outlast(awaited->grace_period).seconds() + 1,
                            advice));
            return {};
        }
        // Only one node may be joining at a time.
        if (next_.count(Member::joining) != 0 || next_.find(self_.id()) != nullptr) {
            return {};
        }
        String const cluster(context_.peers.cluster());
        if (!next_.settings.name.is_empty() && next_.settings.name != cluster) {
            context_.log_once(
                LogLevel::warning,
                fmt::format("this store belonged to the cluster '{}'; now it belongs to '{}'",
                            next_.settings.name.view(), cluster.view()));
        }
        Member self = self_.description;
        self.id = self_.id();
        self.name = free_name();
        self.grace_period = grace_period;
        self.joined_at = context_.wall_time();
        self.is_starting = context_.peers.runtime().is_starting;
        next_.settings.name = cluster;
        next_.add(std::move(self));
        return {};
    }

    // These three do nothing unless this node is joining, active or live, respectively.
    void activate()
    {
        Member* const self = next_.find(self_.id());
        if (self != nullptr && self->status == Member::joining) {
            self->status = Member::active;
            ++next_.view;
        }
    }

    void update_own_entry(Duration grace_period, bool is_draining)
    {
        if (!next_.is_active(self_.id())) {
            return;
        }
        Member& self = *next_.find(self_.id());
        must_write_ = must_write_ || self.grace_period != grace_period;
        self.grace_period = grace_period;
        if (self.is_starting && !context_.peers.runtime().is_starting) {
            self.is_starting = false;
            ++next_.view;
        }
        if (is_draining && !self.is_draining) {
            requested_.is_draining = self.is_draining = true;
            ++next_.view;
            carry_drains();
        }
    }

    // A member that has not reported the present timeline may still have a loss to record.
    void leave(Member::Reason reason)
    {
        if (!next_.is_live(self_.id())) {
            return;
        }
        requested_.reason_to_leave = reason;
        next_.remove(self_.id(), Member::left, reason, context_.wall_time());
        for (Member const& member : table_.view().members) {
            std::uint8_t const its_reason =
                table_.heartbeats().requested_by(member.id).reason_to_leave;
            if (its_reason != Member::no_reason && next_.is_live(member.id) &&
                failover_.has_reported(member.id)) {
                next_.remove(member.id, Member::left, its_reason, context_.wall_time());
            }
        }
        carry_drains();
    }

    // Casts and retracts this node's votes, and removes the members that have enough votes. A new
    // vote that removes no member causes no write, and is only reported as a ballot.
    // The electorate does not shrink with each removal, because a removed member's grants still
    // count.
    void vote(FailureDetector const& detector)
    {
        if (!next_.is_active(self_.id())) {
            return;
        }
        cast_own_votes(detector);
        // A joining member that has not reported the present timeline may be active on the former.
        std::size_t electorate = detector.electorate();
        for (Member const& member : next_.members) {
            if (member.status == Member::joining && !failover_.has_reported(member.id)) {
                ++electorate;
            }
        }
        for (Member const& member : table_.view().members) {
            if (member.is_live() && detector.votes_against(member.id) &&
                static_cast<std::size_t>(next_.find(member.id)->votes.len()) * 2 >= electorate) {
                next_.remove(member.id, Member::dead, Member::majority, context_.wall_time());
            }
        }
    }

    // Returns the request that writes the proposal. It is only a heartbeat if nothing needs to be
    // written, or if this node is backing off.
    TableRequest request() const
    {
        if (!table_.may_swap() || (!must_write_ && next_.view == table_.view().view)) {
            return {};
        }
        return {.document = next_.document(), .silent = silent_};
    }

    // Returns the parts of the proposal that another node may write for this one.
    RequestedChanges const& requested_changes() const noexcept { return requested_; }

private:
    // Every write carries the ballots, because it makes them invalid.
    void carry_ballots()
    {
        std::uint64_t const digest = next_.digest();
        std::map<NodeId, Ballot const*> ballots;
        for (Member const& member : next_.members) {
            if (Ballot const* const ballot = valid_ballot_of(member, digest)) {
                ballots[member.id] = ballot;
            }
        }
        std::uint32_t position = 0;
        for (Member& member : next_.members) {
            if (ballots.empty() || !member.is_live()) {
                continue;
            }
            member.votes =
                member.votes.filter([&](NodeId voter) { return !ballots.contains(voter); });
            for (auto const& [voter, ballot] : ballots) {
                if (std::ranges::binary_search(ballot->against, position)) {
                    member.votes.push(voter);
                }
            }
            ++position;
        }
    }

    void carry_drains()
    {
        for (Member& member : next_.members) {
            if (member.status == Member::active && !member.is_draining &&
                table_.heartbeats().requested_by(member.id).is_draining) {
                member.is_draining = true;
                ++next_.view;
            }
        }
    }

    Ballot const* valid_ballot_of(Member const& member, std::uint64_t view_digest) const
    {
        Option<Ballot> const& ballot = table_.heartbeats().requested_by(member.id).ballot;
        if (!ballot || member.status != Member::active || member.id == self_.id() ||
            ballot->table_version != table_.state().version || ballot->view_digest != view_digest) {
            return nullptr;
        }
        bool const is_for_timeline =
            failover_.has_reported(member.id) || context_.should_inject(bugs::counts_old_votes);
        return is_for_timeline ? &*ballot : nullptr;
    }

    void cast_own_votes(FailureDetector const& detector)
    {
        NodeId const self = self_.id();
        Ballot ballot{table_.state().version, table_.view().digest(), {}};
        bool has_changed = false;
        std::uint32_t position = 0;
        for (Member& member : next_.members) {
            if (!member.is_live()) {
                continue;
            }
            bool const is_against = detector.votes_against(member.id);
            if (is_against) {
                ballot.against.push(position);
            }
            ++position;
            if (is_against && !member.votes.contains(self)) {
                member.votes.push(self);
                has_changed = true;
            } else if (!is_against && member.votes.contains(self)) {
                member.votes = member.votes.filter([self](NodeId voter) { return voter != self; });
                has_changed = must_write_ = true;
            }
        }
        if (has_changed) {
            requested_.ballot = std::move(ballot);
        }
        // A ballot, or a write whose outcome is unknown, may still be applied until the version
        // changes.
        must_write_ = must_write_ || detector.must_retract();
    }

    // A joining member that has not reported the present timeline may have become active on the
    // former.
    bool is_silent(Member const& member) const
    {
        Duration silence = table_.heartbeats().silence_of(member.id);
        if (member.status == Member::joining && failover_.has_reported(member.id)) {
            return silence > max_silence_while_joining;
        }
        if (silence > Heartbeats::overdue_after &&
            context_.should_inject(bugs::trusts_server_clock)) {
            silence = table_.heartbeats().age_on_server(member.id);
        }
        return silence > Heartbeats::time_to_outlast(member.grace_period);
    }

    std::string conflict_with(Member const& member, std::size_t active) const
    {
        if (next_.settings.name.view() != context_.peers.cluster()) {
            return fmt::format("its store is used by the cluster '{}'\n"
                               "Check --cluster, or give each cluster a store of its own.",
                               next_.settings.name.view());
        }
        if (active >= MembershipView::max_members) {
            return fmt::format("it already has the maximum of {} members\nDrain a node first.",
                               MembershipView::max_members);
        }
        if (!self_.numbers_its_name && member.name == self_.description.name) {
            return fmt::format("it already has a node named '{}'\nChoose another name with --node.",
                               member.name.view());
        }
        if (member.address == self_.description.address) {
            return fmt::format("node '{}' already has the address {}\n"
                               "Set --advertise to the address of this node.",
                               member.name.view(), member.address.view());
        }
        return {};
    }

    String free_name() const
    {
        String name = self_.description.name;
        for (int number = 1; self_.numbers_its_name; ++number) {
            name = String(fmt::format("{}-{}", self_.description.name.view(), number));
            if (next_.named(name.view()) == nullptr) {
                break;
            }
        }
        return name;
    }

    MembershipContext& context_;
    Identity const& self_;
    TableClient const& table_;
    Failover const& failover_;
    MembershipView next_;
    RequestedChanges requested_;
    std::vector<TableRequest::Silent> silent_; // removed, if their counters are still the same
    bool must_write_ = false; // the view is written even if its version is unchanged
};

// -- Membership

Membership::Membership(Settings settings, FencedStore& store, Peers& peers, Clock& clock,
                       Lease& lease)
    : context_(store, peers, clock), lease_(lease), self_(std::move(settings.identity)),
      callbacks_(std::move(settings.callbacks)), grace_period_(settings.grace_period),
      table_(context_, [this] { poll(); }),
      failover_(std::make_unique<Failover>(context_, table_, [this] {
          table_.make_heartbeat_due();
          poll();
      }))
{}

Membership::~Membership() = default;

template <class Call> void Membership::notify_listeners(Call const& call)
{
    for (MembershipListener* const listener : listeners_) {
        call(*listener);
    }
}

// -- The life of a node

PolledTask<> Membership::run()
{
    while (true) {
        begin_as_new_member();
        co_await join();
        if (view_.is_active(self_.id()) && !is_over()) {
            co_await serve();
        }
        if (goal_ == Goal::leave) {
            co_await leave(Member::shutdown);
        }
        if (goal_ == Goal::leave && is_view_valid_) {
            co_return;
        }
        if (failover_->must_drop_grains()) {
            co_await step_down();
        }
    }
}

void Membership::begin_as_new_member()
{
    // Revoke the lease first, because releasing the former id in the store proves this member dead.
    lease_.revoke();
    if (self_.id() != 0) {
        context_.store.renew_owner();
    }
    self_.renew(context_.store.owner());
    lease_.pass_to(self_.id());
    failover_->forget_grains();
    detector_.reset(new FailureDetector(*this, self_.id()));
    publish(std::exchange(is_view_valid_, true) ? view_ : table_.view());
}

// Returns whether this node must stop acting as its present member.
bool Membership::is_over() const
{
    bool const is_removed = view_.find(self_.id()) != nullptr
                                ? !view_.is_live(self_.id())
                                : !std::holds_alternative<Applying>(phase_);
    return is_removed || !is_view_valid_;
}

// Returns when the node is active, or when this attempt has ended.
PolledTask<> Membership::join()
{
    if (!std::holds_alternative<Applying>(phase_)) { // otherwise it is backing off
        phase_ = Applying{};
    }
    auto const is_interrupted = [this] { return is_over() || goal_ == Goal::leave; };
    co_await until([&] { return view_.is_live(self_.id()) || is_interrupted(); });
    if (is_interrupted()) {
        co_return;
    }

    phase_ = Joining{};
    BootTime const deadline = context_.now() + confirmation_timeout;
    auto const has_ended = [&] { return view_.is_active(self_.id()) || is_interrupted(); };
    co_await until(
        [&] { return has_ended() || (context_.now() > deadline && !detector_->is_confirmed()); });
    if (!has_ended()) {
        co_await withdraw();
    }
}

bool Membership::Applying::is_backing_off(BootTime now, MembershipView const& view) const
{
    auto const is_live = [&view](NodeId member) { return view.is_live(member); };
    return now < backoff_until &&
           (unreachable.is_empty() || std::any_of(unreachable.begin(), unreachable.end(), is_live));
}

void Membership::Applying::yield_to_new_nodes(BootTime now, MembershipView const& view)
{
    if (!unreachable.is_empty() && view.count(Member::joining) != 0) {
        backoff_until = std::max(backoff_until, now + head_start_of_new_nodes);
    }
}

PolledTask<> Membership::withdraw()
{
    List<NodeId> const unreachable = detector_->missing_grants();
    context_.log_once(
        LogLevel::warning,
        fmt::format("cannot join yet: no two-way contact between {} and{}. Check --advertise, "
                    "--tls and firewalls; if a node is gone, run `janusc cluster evict`",
                    self_.description.address.view(), names_and_addresses(unreachable, view_)));
    co_await leave(Member::unconfirmed);
    auto const spread = static_cast<std::uint64_t>(2 * min_join_backoff.millis());
    auto const jitter = context_.peers.runtime().random().next() % spread;
    Duration const backoff = min_join_backoff + milliseconds(static_cast<std::int64_t>(jitter));
    phase_ = Applying{context_.now() + backoff, unreachable};
}

// A lease that lapses does not end this phase. The grains hold their replies until it is renewed.
PolledTask<> Membership::serve()
{
    phase_ = Serving{};
    failover_->begin_serving();
    auto const has_ended = [this] {
        return is_over() || failover_->must_drop_grains() || goal_ == Goal::leave;
    };
    co_await until([&] { return has_ended() || std::get<Serving>(phase_).gives_up_rows; });
    if (!has_ended()) {
        co_await leave(Member::cut_off);
    }
}

// Drops the grains after a failover, but keeps the vote for a while. A joining node has no vote and
// must reach every member on its own timeline. If all survivors rejoined at once, a member that
// died with the former primary would therefore block them for its grace period.
PolledTask<> Membership::step_down()
{
    lease_.pass_to(0);
    notify_listeners([](MembershipListener& listener) { listener.on_grains_lost(); });
    if (is_over()) {
        co_return;
    }
    context_.metrics().store_rollbacks.increment();
    context_.log_once(LogLevel::error,
                      "the store has failed over, and may have lost its last writes; this node "
                      "drops its grains, joins again, and continues from what the store has");
    phase_ = Voting{};
    BootTime const start = context_.now();
    auto const can_rejoin = [&] {
        return failover_->has_verdict() && failover_->is_adopted() &&
               detector_->have_all_replied_since(start);
    };
    auto const has_timed_out = [&] { return context_.now() - start > grace_period_.to_record(); };
    co_await until(
        [&] { return can_rejoin() || has_timed_out() || is_over() || goal_ == Goal::leave; });
}

PolledTask<> Membership::leave(Member::Reason reason)
{
    lease_.revoke();
    phase_ = Leaving{reason};
    co_await until([this] { return is_over(); });
}

// -- Driving the coroutine

void Membership::start()
{
    context_.peers.reply_to_probe = [this](NodeId prober, ProbeFrame const& probe) {
        return detector_->reply_to(prober, probe);
    };
    poll();
    tick();
}

void Membership::begin_draining()
{
    goal_ = std::max(goal_, Goal::drain);
    poll();
}

void Membership::begin_leaving()
{
    goal_ = Goal::leave;
    poll();
}

void Membership::give_up_rows()
{
    if (Serving* const serving = std::get_if<Serving>(&phase_)) {
        serving->gives_up_rows = true;
        poll();
    }
}

void Membership::tick()
{
    detector_->tick();
    poll();
    bool const is_overdue = table_.time_since_contact() > Heartbeats::overdue_after;
    host_of(context_.peers.runtime()).outage().is_silent = is_overdue && table_.has_read();
    is_cut_off_from_store_ = is_overdue && detector_->does_peer_reach_store();
    if (ClusterMetrics& metrics = context_.metrics(); metrics.lease_grants_missing.is_enabled()) {
        Duration const age = table_.has_read() ? table_.time_since_contact() : Duration();
        metrics.store_contact_age.set(static_cast<double>(age.millis()) / 1e3);
        metrics.lease_grants_missing.set(static_cast<double>(detector_->missing_grants().len()));
    }
    Applying const* const applying = std::get_if<Applying>(&phase_);
    bool const is_joining = applying != nullptr ? !applying->is_backing_off(context_.now(), view_)
                                                : std::holds_alternative<Joining>(phase_);
    context_.peers.net().after((is_joining ? joining_tick_interval : tick_interval).millis(),
                               [this] { tick(); });
}

// The order matters: outdated grains must be dropped before a heartbeat reports the new timeline,
// and the phase must be current before the lease is extended.
void Membership::poll()
{
    failover_->poll();
    life_.poll();
    failover_->update_query_lease(detector_->is_peer_on_other_timeline());
    update_lease();
    send_heartbeat();
}

void Membership::update_lease()
{
    if (!std::holds_alternative<Serving>(phase_) || is_over() || failover_->is_awaiting_members() ||
        failover_->must_drop_grains()) {
        lease_.revoke();
        return;
    }
    JANUS_ASSERT(view_.is_active(self_.id()) && lease_.holder() == self_.id());
    BootTime const granted_until = context_.should_inject(bugs::serves_alone)
                                       ? BootTime::forever()
                                       : detector_->lease_granted_until();
    lease_.last_until(std::min(granted_until, table_.state().contact + grace_period_.for_lease()));
}

// -- The membership table

// Sends a request if a heartbeat is due, or if there is something to write or to read.
void Membership::send_heartbeat()
{
    if (!table_.can_send()) {
        return;
    }
    bool const is_behind = is_view_valid_ && table_.view().view < view_.view;
    bool const can_propose =
        table_.has_read() && is_view_valid_ && !is_behind && failover_->has_verdict();
    TableRequest request;
    RequestedChanges requested;
    if (can_propose) {
        Proposal const proposal = propose();
        request = proposal.request();
        requested = proposal.requested_changes();
    }
    bool const has_new_ballot = requested.ballot && requested.ballot != reported_ballot_;
    if (request.document.empty() && !table_.is_heartbeat_due() && !is_behind && !has_new_ballot) {
        return;
    }
    reported_ballot_ = requested.ballot;
    NodeReport report = callbacks_.report();
    report.requested = std::move(requested);
    report.unreachable = detector_->missing_grants();
    report.timeline = failover_->timeline_to_report();
    request.heartbeat_node = self_.id();
    request.report = report.bytes();
    // Two members that report their ballots at the same moment may each miss that of the other.
    bool const is_settled =
        view_.is_active(self_.id()) && !failover_->is_awaiting_members() && !has_new_ballot;
    table_.send(std::move(request), is_settled ? heartbeat_interval : joining_heartbeat_interval,
                [this, known_version = view_.view](TableClient::Outcome const& outcome) {
                    on_heartbeat(outcome, known_version);
                    poll();
                });
}

Proposal Membership::propose()
{
    Proposal proposal(context_, self_, table_, *failover_);
    proposal.record_loss();
    bool const is_adopted = proposal.adopt_timeline();
    // Any other change was decided for the stored view, so it must not be combined with a removal.
    if (proposal.remove_the_dead()) {
        return proposal;
    }
    if (Leaving const* const leaving = std::get_if<Leaving>(&phase_)) {
        proposal.leave(leaving->reason);
    } else if (!is_adopted) {
        // No node joins or votes on a timeline that the table has not adopted.
    } else if (Applying* const applying = std::get_if<Applying>(&phase_)) {
        applying->yield_to_new_nodes(
            context_.now() + head_start_of_earlier_nodes(view_, self_.description.address), view_);
        if (!applying->is_backing_off(context_.now(), view_) && callbacks_.may_join()) {
            if (auto const why = proposal.apply_to_join(grace_period_.to_record()); !why.empty()) {
                notify_listeners([&](auto& listener) { listener.on_join_refused(why); });
            }
        }
    } else if (std::holds_alternative<Joining>(phase_)) {
        if (detector_->is_confirmed()) {
            proposal.activate();
        }
    } else {
        if (table_.time_since_contact() < max_contact_age_for_vote) {
            detector_->begin_votes();
        }
        proposal.update_own_entry(grace_period_.to_record(), goal_ == Goal::drain);
        proposal.vote(*detector_);
    }
    return proposal;
}

// `known_version` is the version of the view that this node knew when it sent the request.
void Membership::on_heartbeat(TableClient::Outcome const& outcome, std::uint64_t known_version)
{
    if (outcome.kind == TableClient::Outcome::unreadable) {
        notify_listeners([](MembershipListener& listener) {
            listener.on_join_refused(
                "its membership table is damaged, or was written by another version of Janus\n"
                "Build the program with the same Janus version as the other nodes.");
        });
    }
    if (!outcome.has_succeeded()) {
        return;
    }
    MembershipView const& stored = table_.view();
    Member const* const entry = stored.find(self_.id());
    grace_period_.update(table_.state().replication,
                         entry != nullptr ? std::optional(entry->grace_period) : std::nullopt,
                         context_.now());
    bool const is_new_timeline = table_.state().timeline != outcome.previous.timeline;
    bool const is_set_back = !is_new_timeline && stored.view < std::min(known_version, view_.view);
    if (is_set_back || (table_.state().is_emptied && !outcome.previous.is_emptied)) {
        pause_for_forgotten_members();
    }
    if (is_new_timeline) {
        on_new_timeline(outcome.previous);
    } else if (outcome.kind == TableClient::Outcome::rolled_back || is_set_back) {
        invalidate_view(LogLevel::error, lost_writes); // such as after restoring a backup
    } else if (table_.state().version != outcome.previous.version) {
        detector_->on_new_table_version(stored);
        if (outcome.kind == TableClient::Outcome::replaced) {
            detector_->announce_next_view();
            failover_->on_view_written();
        }
    }
    failover_->on_heartbeat();
    learn(stored);
    notify_listeners([&](auto& listener) { listener.on_heartbeats(table_.heartbeats()); });
}

// A member that the table has forgotten may be cut off, and then serves until its lease ends. A
// store without timelines is on one machine, whose locks protect the rows of such a member.
void Membership::pause_for_forgotten_members()
{
    bool const is_only_member = view_.count_live() == 1 && lease_.is_held();
    if (is_only_member || table_.state().timeline == 0) {
        return;
    }
    Duration const wait = Heartbeats::time_to_outlast(
        view_.members.empty() ? grace_period_.to_record() : max_grace_period(view_, grace_period_));
    table_.pause_swaps(wait);
    context_.log_once(
        LogLevel::warning,
        fmt::format("the table janus_members was emptied or set back, and may lack a member that "
                    "is still serving; no node can join for up to {} s. If you are sure that no "
                    "node is serving, run: janusc cluster reset",
                    wait.seconds() + 1));
}

// Decides whether this member keeps its vote after a failover, and when it may adopt the timeline.
void Membership::on_new_timeline(TableState const& previous)
{
    MembershipView const& stored = table_.view();
    bool const has_known_view = stored.view >= view_.view && stored.follows(view_);
    // A node that has held its lease cannot have been evicted, and has confirmed every member.
    bool const has_held_lease = lease_.was_held_since(previous.contact);
    // A synchronous standby has forgotten nothing, unless this node has missed a whole timeline.
    bool const was_synchronous = previous.replication == Replication::synchronous &&
                                 (stored.settings.timeline == previous.timeline ||
                                  stored.settings.timeline == table_.state().timeline);
    bool const knows_all_members =
        is_view_valid_ && has_known_view && (has_held_lease || was_synchronous);

    if (stored.view < view_.view && view_.is_active(self_.id())) {
        failover_->on_possible_loss();
    }
    if (!has_known_view) {
        invalidate_view(LogLevel::error, lost_writes);
    } else if (!knows_all_members && view_.is_active(self_.id()) && stored.is_active(self_.id())) {
        // The former primary may have recorded this node's eviction.
        invalidate_view(LogLevel::warning, "a standby has taken over while this node had no lease");
    }
    Duration const wait = Heartbeats::time_to_outlast(max_grace_period(stored, grace_period_));
    failover_->begin_timeline(knows_all_members ? Duration() : wait);
}

// -- The view

// Takes over a view from the table or from a probe, unless it is older than the known one.
void Membership::learn(MembershipView view)
{
    if (!is_view_valid_ || view.view < view_.view) {
        return;
    }
    NodeId const self = self_.id();
    bool const lacks_activation =
        view_.is_active(self) && view.is_live(self) && !view.is_active(self);
    if (lacks_activation || view.revives_member_of(view_)) {
        invalidate_view(LogLevel::error, lost_writes);
    } else if (view.digest() == view_.digest()) {
        view_ = std::move(view); // only votes and grace periods can differ
    } else {
        publish(std::move(view));
    }
}

void Membership::publish(MembershipView view)
{
    MembershipView const before = std::exchange(view_, std::move(view));
    detector_->tick();
    update_lease();
    ViewChange const change{before, view_, self_.id()};
    notify_listeners([&](MembershipListener& listener) { listener.on_view_changed(change); });
}

// Ends this membership, because the store and this node may disagree about members and owners.
void Membership::invalidate_view(LogLevel level, std::string_view why)
{
    if (!std::exchange(is_view_valid_, false)) {
        return;
    }
    lease_.revoke();
    if (level == LogLevel::error) {
        context_.metrics().store_rollbacks.increment();
    }
    context_.log_once(level, fmt::format("{}; this node drops its grains and joins again", why));
}

// -- For the failure detector

// An invalid view belongs to no timeline, so that no other node takes it over.
std::uint64_t Membership::timeline_of_view() const
{
    return is_view_valid_ ? table_.state().timeline : FailureDetector::no_timeline;
}

bool Membership::reaches_store() const
{
    return table_.time_since_contact() < recent_contact;
}

bool Membership::may_grant_lease() const
{
    return view_.is_live(self_.id()) && is_view_valid_ &&
           !std::holds_alternative<Leaving>(phase_) && (lease_.is_held() || reaches_store());
}

// The poll is deferred, because it may replace the detector that is calling.
void Membership::on_newer_view(MembershipView view)
{
    learn(std::move(view));
    context_.peers.net().after(0, [this] { poll(); });
}

} // namespace janus::detail
