#include "membership/proposal.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// A joining node has no lease to wait for, and it keeps other nodes from joining.
constexpr Duration max_silence_while_joining = seconds(4);

} // namespace

Proposal::Proposal(MembershipContext& context, Identity const& self, TableClient const& table,
                   Failover const& failover)
    : context_(context), self_(self), table_(table), failover_(failover), next_(table.view())
{
    carry_ballots();
}

Ballot const* Proposal::valid_ballot_of(Member const& member, std::uint64_t view_digest) const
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

// Every write carries the ballots, because it makes them invalid.
void Proposal::carry_ballots()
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
        member.votes = member.votes.filter([&](NodeId voter) { return !ballots.contains(voter); });
        for (auto const& [voter, ballot] : ballots) {
            if (std::ranges::binary_search(ballot->against, position)) {
                member.votes.push(voter);
            }
        }
        ++position;
    }
}

void Proposal::carry_drains()
{
    for (Member& member : next_.members) {
        if (member.status == Member::active && !member.is_draining &&
            table_.heartbeats().requested_by(member.id).is_draining) {
            member.is_draining = true;
            ++next_.view;
        }
    }
}

void Proposal::record_loss()
{
    if (failover_.must_record_loss()) {
        next_.settings.lossy_timeline = table_.state().timeline;
        must_write_ = true;
    }
}

// The votes of the former timeline are dropped, because their retraction may have been lost.
bool Proposal::adopt_timeline()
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

bool Proposal::remove_the_dead()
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

// A joining member that has not reported the present timeline may have become active on the former.
bool Proposal::is_silent(Member const& member) const
{
    Duration silence = table_.heartbeats().silence_of(member.id);
    if (member.status == Member::joining && failover_.has_reported(member.id)) {
        return silence > max_silence_while_joining;
    }
    if (silence > Heartbeats::overdue_after && context_.should_inject(bugs::trusts_server_clock)) {
        silence = table_.heartbeats().age_on_server(member.id);
    }
    return silence > Heartbeats::time_to_outlast(member.grace_period);
}

std::string Proposal::conflict_with(Member const& member, std::size_t active) const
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

String Proposal::free_name() const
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

std::string Proposal::apply_to_join(Duration grace_period)
{
    // A conflicting member may be dead, so only one that still sends heartbeats causes a refusal.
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
                        Heartbeats::time_to_outlast(awaited->grace_period).seconds() + 1, advice));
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

void Proposal::activate()
{
    Member* const self = next_.find(self_.id());
    if (self != nullptr && self->status == Member::joining) {
        self->status = Member::active;
        ++next_.view;
    }
}

void Proposal::update_own_entry(Duration grace_period, bool is_draining)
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
void Proposal::leave(Member::Reason reason)
{
    if (!next_.is_live(self_.id())) {
        return;
    }
    requested_.reason_to_leave = reason;
    next_.remove(self_.id(), Member::left, reason, context_.wall_time());
    for (Member const& member : table_.view().members) {
        std::uint8_t const its_reason = table_.heartbeats().requested_by(member.id).reason_to_leave;
        if (its_reason != Member::no_reason && next_.is_live(member.id) &&
            failover_.has_reported(member.id)) {
            next_.remove(member.id, Member::left, its_reason, context_.wall_time());
        }
    }
    carry_drains();
}

void Proposal::cast_own_votes(FailureDetector const& detector)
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

// The electorate does not shrink with each removal, because a removed member's grants still count.
void Proposal::vote(FailureDetector const& detector)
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

TableRequest Proposal::request() const
{
    if (!table_.may_swap() || (!must_write_ && next_.view == table_.view().view)) {
        return {};
    }
    return {.document = next_.document(), .silent = silent_};
}

} // namespace janus::detail
