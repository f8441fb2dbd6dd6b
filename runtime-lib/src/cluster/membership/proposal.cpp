#include "membership/proposal.hpp"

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
{}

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
    Heartbeats const& heartbeats = table_.heartbeats();
    for (Member const& member : table_.view().members) {
        if (!next_.is_live(member.id) || member.id == self_.id()) {
            continue;
        }
        if (self_.has_been(member.id)) {
            next_.remove(member.id, Member::dead, "rejoining", context_.wall_time());
        } else if (self_.has_replaced(member) || heartbeats.has_ended(member.id)) {
            next_.remove(member.id, Member::dead, "proof", context_.wall_time());
        } else if (silent_member_ == 0 && is_silent(member)) {
            silent_member_ = member.id;
            next_.remove(member.id, Member::dead, "silence", context_.wall_time());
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

std::string Proposal::conflict_with(Member const& member) const
{
    if (next_.settings.name.view() != context_.peers.cluster()) {
        return fmt::format("its store is used by the cluster '{}'\n"
                           "Check --cluster, or give each cluster a store of its own.",
                           next_.settings.name.view());
    }
    if (next_.count(Member::active) >= MembershipView::max_members) {
        return "it already has the maximum of 64 members\nDrain a node first.";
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
    for (Member const& member : next_.members) {
        std::string const conflict = member.is_live() ? conflict_with(member) : "";
        if (!conflict.empty() && table_.heartbeats().has_just_risen(member.id)) {
            return conflict;
        }
        if (!conflict.empty() && awaited == nullptr) {
            awaited = &member;
        }
    }
    if (awaited != nullptr) {
        context_.log_once(
            LogLevel::info,
            fmt::format("waiting to see whether node '{0}' still runs, for up to {1} s. If you are "
                        "sure that it is gone, run: janusc cluster evict {0}",
                        awaited->name.view(),
                        Heartbeats::time_to_outlast(awaited->grace_period).seconds() + 1));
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
    next_.settings.name = cluster;
    next_.members.push_back(std::move(self));
    ++next_.view;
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
    self.grace_period = grace_period;
    if (is_draining && !self.is_draining) {
        self.is_draining = true;
        ++next_.view;
    }
}

void Proposal::leave(String reason)
{
    if (next_.is_live(self_.id())) {
        next_.remove(self_.id(), Member::left, std::move(reason), context_.wall_time());
    }
}

void Proposal::vote(FailureDetector const& detector)
{
    NodeId const self = self_.id();
    if (!next_.is_active(self)) {
        return;
    }
    // A vote whose write had an unknown outcome may still be applied until the version changes.
    must_write_ = must_write_ || detector.must_retract();
    // A joining member that has not reported the present timeline may be active on the former.
    std::size_t electorate = detector.electorate();
    for (Member const& member : next_.members) {
        if (member.status == Member::joining && !failover_.has_reported(member.id)) {
            ++electorate;
        }
    }
    for (Member& member : next_.members) {
        bool const is_against = detector.votes_against(member.id);
        if (is_against && !member.votes.contains(self)) {
            member.votes.push(self);
        } else if (!is_against && member.votes.contains(self)) {
            member.votes = member.votes.filter([self](NodeId voter) { return voter != self; });
        }
        if (is_against && static_cast<std::size_t>(member.votes.len()) * 2 >= electorate) {
            next_.remove(member.id, Member::dead, "votes", context_.wall_time());
            return;
        }
    }
}

TableRequest Proposal::request() const
{
    if (!must_write_ && next_ == table_.view()) {
        return {};
    }
    return {.document = next_.document(),
            .silent = silent_member_,
            .silent_counter = table_.heartbeats().counter_of(silent_member_)};
}

} // namespace janus::detail
