#include "group/local_members.hpp"

#include <algorithm>
#include <map>

#include <janus/detail/message/actor_kind.hpp>

#include "message/delivery.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/simulation_observer.hpp"

namespace janus::detail {

namespace {

// Returns the keys of the first sorted list that the second lacks.
List<String> keys_only_in(List<String> const& first, List<String> const& second)
{
    List<String> only;
    auto other = second.begin();
    for (String const& key : first) {
        while (other != second.end() && *other < key) {
            ++other;
        }
        if (other == second.end() || *other != key) {
            only.push(key);
        }
    }
    return only;
}

GroupEvent presence_since(List<String> const* before, List<String> const& now)
{
    if (before == nullptr) {
        return {GroupEvent::Presence{now, {}, now}};
    }
    return {GroupEvent::Presence{keys_only_in(now, *before), keys_only_in(*before, now), now}};
}

} // namespace

LocalMembers::Entry* LocalMembers::find(Address actor)
{
    auto const found = positions_.find(actor.number);
    return found != positions_.end() ? &entries_[found->second] : nullptr;
}

LocalMembers::Entry& LocalMembers::find_or_add(Address actor)
{
    auto const [position, is_new] = positions_.try_emplace(actor.number, entries_.size());
    if (is_new) {
        entries_.push_back({.actor = actor});
    }
    return entries_[position->second];
}

void LocalMembers::remove(Address actor)
{
    std::size_t const position = positions_.at(actor.number);
    positions_[entries_.back().actor.number] = position;
    std::swap(entries_[position], entries_.back());
    entries_.pop_back();
    positions_.erase(actor.number);
}

void LocalMembers::admit(Entry& member)
{
    if (member.state != Entry::State::joining) {
        return;
    }
    member.state = Entry::State::current;
    if (SimulationObserver* const sim_observer = runtime_.sim_observer()) [[unlikely]] {
        sim_observer->member_starts(runtime_, member.monitor);
    }
}

void LocalMembers::deliver(GroupType const& type, Envelope& message, std::uint64_t stamp)
{
    SimulationObserver* const sim_observer = runtime_.sim_observer();
    for (Entry& member : entries_) {
        post_gap_if_caught_up(member);
        if (member.state != Entry::State::current) {
            continue;
        }
        if (!has_capacity(member.actor, level_of(message))) {
            member.state = Entry::State::behind;
            has_member_behind_ = true;
            continue;
        }
        post_unlimited(member.actor, type.copy(message.payload()));
        if (sim_observer != nullptr) [[unlikely]] {
            sim_observer->member_receives(runtime_, member.monitor, stamp);
        }
    }
}

void LocalMembers::deliver_gap()
{
    for (Entry& member : entries_) {
        if (member.state == Entry::State::current) {
            post_gap(member);
        }
    }
}

void LocalMembers::catch_up(Keys const& keys)
{
    has_member_behind_ = false;
    // Most members have seen the same list. The map owns the lists, so that no address is reused.
    std::map<Keys, GroupEvent> events;
    for (Entry& member : entries_) {
        post_gap_if_caught_up(member);
        has_member_behind_ = has_member_behind_ || member.state == Entry::State::behind;
        if (member.state != Entry::State::current || !member.wants_presence || keys == nullptr ||
            member.reported_keys == keys) {
            continue;
        }
        auto const [known, is_new] = events.try_emplace(member.reported_keys);
        if (is_new) {
            known->second = presence_since(member.reported_keys.get(), *keys);
        }
        auto const& change = as<GroupEvent::Presence>(known->second);
        bool const is_unchanged =
            member.reported_keys != nullptr && change.joined.is_empty() && change.left.is_empty();
        if (is_unchanged || try_post(member, known->second)) {
            member.reported_keys = keys;
        } else {
            has_member_behind_ = true;
        }
    }
}

bool LocalMembers::try_post(Entry const& member, GroupEvent const& event)
{
    Level const level = one_message + weight_of_bytes(sizeof(Envelope) + footprint(event));
    if (!has_capacity(member.actor, level)) {
        return false;
    }
    post_unlimited(member.actor, make_envelope<GroupEvent>(event));
    return true;
}

void LocalMembers::post_gap(Entry& member)
{
    if (!try_post(member, GroupEvent{GroupEvent::Gap{}})) {
        member.state = Entry::State::behind;
        has_member_behind_ = true;
        return;
    }
    member.state = Entry::State::current;
    if (SimulationObserver* const sim_observer = runtime_.sim_observer()) [[unlikely]] {
        sim_observer->member_starts(runtime_, member.monitor);
    }
}

// A member has caught up when its mailbox is half empty. If one free place were enough, a slow
// member would receive nothing but gaps.
void LocalMembers::post_gap_if_caught_up(Entry& member)
{
    if (member.state != Entry::State::behind) {
        return;
    }
    MailboxLimits const& limits = member.actor.cell->kind.load(std::memory_order_relaxed)->limits;
    if (has_capacity(member.actor,
                     Level{std::max(limits.messages / 2, 1U)} << 32 | limits.weight / 2)) {
        post_gap(member);
    }
}

} // namespace janus::detail
