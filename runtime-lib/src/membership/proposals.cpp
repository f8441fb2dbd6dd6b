// Computes the changes to the membership view that this member proposes.

#include <fmt/format.h>

#include "membership/membership.hpp"

namespace janus::detail {

void Membership::propose(TableRequest& request)
{
    MembershipView next = stored_;
    remove_the_dead(next, request);
    // Any other change was decided for the stored view, so it must not be combined with a removal.
    if (next.view == stored_.view) {
        update_own_entry(next);
    }
    // A vote whose write had an unknown outcome may still be applied until the version changes.
    if (next != stored_ || (next.is_active(self_) && probes_->must_retract())) {
        request.document = next.document();
    }
}

void Membership::update_own_entry(MembershipView& next)
{
    Member* const self = next.find(self_);
    if (self == nullptr) {
        apply_to_join(next);
    } else if (self->is_live() && is_leaving_) {
        next.remove(self_, Member::left, "shutdown", wall_time());
    } else if (self->status == Member::joining) {
        finish_joining(next);
    } else if (self->status == Member::active && is_draining_ && !self->is_draining) {
        self->is_draining = true;
        ++next.view;
    } else if (self->status == Member::active) {
        vote(next);
    }
}

// Any node may remove a member that is provably dead or silent, even a node that is still joining.
void Membership::remove_the_dead(MembershipView& next, TableRequest& request) const
{
    for (Member const& member : stored_.members) {
        if (!member.is_live() || member.id == self_) {
            continue;
        }
        bool const had_our_socket =
            !member.socket.is_empty() && member.socket == settings_.self.socket;
        if (had_our_socket || std::ranges::count(former_selves_, member.id) != 0 ||
            heartbeats_.has_ended(member.id)) {
            next.remove(member.id, Member::dead, "proof", wall_time());
        } else if (request.silent == 0 &&
                   heartbeats_.is_silent(member, next.settings.grace_period)) {
            request.silent = member.id;
            request.silent_counter = heartbeats_.counter_of(member.id);
            next.remove(member.id, Member::dead, "silence", wall_time());
        }
    }
}

void Membership::vote(MembershipView& next)
{
    // A new vote needs recent contact with the store, because it could not be withdrawn otherwise.
    bool const may_begin = now() - contact_ < 2'000;
    for (Member& member : next.members) {
        bool const is_against = probes_->votes_against(member.id, may_begin);
        if (is_against != member.votes.contains(self_)) {
            member.votes = member.votes.filter([this](NodeId voter) { return voter != self_; });
            if (is_against) {
                member.votes.push(self_);
            }
        }
        if (is_against &&
            static_cast<std::size_t>(member.votes.len()) * 2 >= probes_->electorate()) {
            return next.remove(member.id, Member::dead, "votes", wall_time());
        }
    }
}

// Only one node may be joining at a time.
void Membership::apply_to_join(MembershipView& next)
{
    if (is_leaving_ || listed_ != Probes::never || now() < next_attempt_ || !can_join(next) ||
        next.count(Member::joining) != 0) {
        return;
    }
    Member self = settings_.self;
    self.id = self_;
    self.joined_at = wall_time();
    for (int number = 1; settings_.numbers_its_name; ++number) {
        self.name = String(fmt::format("{}-{}", settings_.self.name.view(), number));
        if (next.named(self.name.view()) == nullptr) {
            break;
        }
    }
    if (!next.settings.name.is_empty() && next.settings.name.view() != peers_.cluster()) {
        log_once(LogLevel::warning,
                 fmt::format("this store belonged to the cluster '{}'; now it belongs to '{}'",
                             next.settings.name.view(), peers_.cluster()));
    }
    next.settings.name = String(peers_.cluster());
    next.settings.grace_period = settings_.grace_period;
    next.members.push_back(std::move(self));
    ++next.view;
}

// A conflicting member may be dead, so only a member that still sends heartbeats is reported as an
// error.
bool Membership::can_join(MembershipView const& membership)
{
    bool fits = true;
    for (Member const& member : membership.members) {
        std::string why;
        if (!member.is_live()) {
            continue;
        } else if (membership.settings.name.view() != peers_.cluster()) {
            why = fmt::format("its store is used by the cluster '{}'\n"
                              "Check --cluster, or give each cluster a store of its own.",
                              membership.settings.name.view());
        } else if (membership.settings.grace_period != settings_.grace_period) {
            why = fmt::format("its members have --store-grace-period {}ms\n"
                              "Use the same value on this node.",
                              membership.settings.grace_period);
        } else if (membership.count(Member::active) >= MembershipView::max_members) {
            why = "it already has the maximum of 64 members\nDrain a node first.";
        } else if (!settings_.numbers_its_name && member.name == settings_.self.name) {
            why = fmt::format("it already has a node named '{}'\nChoose another name with --node.",
                              member.name.view());
        } else if (member.address == settings_.self.address) {
            why = fmt::format("node '{}' already has the address {}\n"
                              "Set --advertise to the address of this node.",
                              member.name.view(), member.address.view());
        } else {
            continue;
        }
        if (heartbeats_.is_heartbeating(member.id)) {
            listener_.cannot_join(why);
        } else if (fits) {
            log_once(
                LogLevel::info,
                fmt::format("waiting to see whether node '{0}' still runs, for up to {1} s. If you "
                            "are sure that it is gone, run: janusc cluster evict {0}",
                            member.name.view(), membership.settings.grace_period / 1'000));
        }
        fits = false;
    }
    return fits;
}

void Membership::finish_joining(MembershipView& next)
{
    if (probes_->is_confirmed()) {
        next.find(self_)->status = Member::active;
        ++next.view;
    } else if (now() - listed_ > 10'000) { // withdraw, so that other nodes can try
        std::string names;
        for (NodeId const id : probes_->missing()) {
            names += fmt::format(" '{}' at {}", next.find(id)->name.view(),
                                 next.find(id)->address.view());
        }
        log_once(
            LogLevel::warning,
            fmt::format("cannot join yet: no two-way contact between {} and{}. Check --advertise, "
                        "--tls and firewalls; if a node is gone, run `janusc cluster evict`",
                        settings_.self.address.view(), names.empty() ? " the others" : names));
        next_attempt_ =
            now() + 5'000 + static_cast<std::int64_t>(peers_.runtime().random().next() % 10'000);
        next.remove(self_, Member::left, "unconfirmed", wall_time());
    }
}

} // namespace janus::detail
