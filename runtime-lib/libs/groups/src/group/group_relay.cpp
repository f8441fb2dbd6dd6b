#include "group/group_relay.hpp"

#include <utility>

#include "group/group_codec.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

// -- members

std::uint64_t GroupRelay::monitor_of(Address actor)
{
    LocalMembers::Entry const* const member = members_.find(actor);
    return member != nullptr ? member->monitor : 0;
}

void GroupRelay::join(JoinRequest request)
{
    LocalMembers::Entry& member = members_.find_or_add(request.actor);
    GroupMembers change;
    own_keys_.add(request.key, change.added);
    own_keys_.remove(std::exchange(member.key, request.key), change.removed);
    member.monitor = request.monitor;
    member.wants_presence = request.wants_presence;
    wants_keys_ = wants_keys_ || request.wants_presence;
    if (version_ == 0) {
        register_with(sender_.home_of(group_));
    } else {
        report(std::move(change));
    }
    joins_.push_back({version_, request.actor, std::move(request.reply)});
}

void GroupRelay::leave(Address actor)
{
    GroupMembers change;
    own_keys_.remove(members_.find(actor)->key, change.removed);
    members_.remove(actor);
    report(std::move(change));
    if (members_.size() == 0) {
        for (PendingJoin& join : std::exchange(joins_, {})) {
            join.reply.fail(AskError{AskError::ActorDead{}});
        }
    }
}

void GroupRelay::follow_home(bool has_rejoined)
{
    if (NodeId const home = sender_.home_of(group_); home != home_ || has_rejoined) {
        register_with(home);
    }
}

void GroupRelay::register_with(NodeId home)
{
    home_ = home;
    report({.is_complete = true, .added = own_keys_.sorted()});
    registration_ = version_;
}

// Versions are unique on the node, so that a relay ignores what was meant for an earlier relay.
void GroupRelay::report(GroupMembers change)
{
    version_ = sender_.runtime().new_monitor();
    change.group = group_;
    change.version = version_;
    change.count = static_cast<std::int64_t>(members_.size());
    change.wants_keys = wants_keys_;
    sender_.send(home_, std::move(change));
}

// -- from the home

void GroupRelay::on_frame(NodeId from, GroupAck const& frame)
{
    if (from != home_ || frame.version < registration_.value_or(0)) {
        return;
    }
    bool const has_registered = std::exchange(registration_, std::nullopt).has_value();
    if ((has_registered || frame.has_gap) && !sender_.runtime().should_inject(bugs::hides_gap)) {
        has_gap_ = true;
    }
    while (!joins_.empty() && joins_.front().version <= frame.version) {
        flush_gap(); // the new member has missed nothing
        PendingJoin join = std::move(joins_.front());
        joins_.pop_front();
        if (LocalMembers::Entry* const member = members_.find(join.actor)) {
            members_.admit(*member);
            has_new_presence_ = has_new_presence_ || member->wants_presence;
            join.reply.ok();
        } else {
            join.reply.fail(AskError{AskError::ActorDead{}});
        }
    }
}

void GroupRelay::on_frame(NodeId from, GroupMessage const& frame)
{
    if (!listens_to(from)) {
        return;
    }
    std::shared_ptr<Envelope> const message =
        from_publication(frame.publication, *type_.payload, sender_.runtime(), sender_.peers());
    if (message == nullptr) {
        has_gap_ = true;
        return;
    }
    flush_gap();
    members_.deliver(type_, *message, frame.stamp);
}

void GroupRelay::on_frame(NodeId from, GroupKeys const& frame)
{
    if (!listens_to(from) || (!frame.is_complete && !all_keys_)) {
        return;
    }
    if (frame.is_complete) {
        all_keys_.emplace();
    }
    all_keys_->insert(frame.added.begin(), frame.added.end());
    for (String const& key : frame.removed) {
        all_keys_->erase(key);
    }
    sorted_keys_ = nullptr;
    has_new_presence_ = true;
}

// -- to the members

void GroupRelay::flush_gap()
{
    if (std::exchange(has_gap_, false)) {
        members_.deliver_gap();
    }
}

void GroupRelay::flush()
{
    flush_gap();
    has_new_presence_ = false;
    if (all_keys_ && sorted_keys_ == nullptr) {
        List<String> keys;
        for (String const& key : *all_keys_) {
            keys.push(key);
        }
        sorted_keys_ = std::make_shared<List<String> const>(std::move(keys));
    }
    members_.catch_up(sorted_keys_);
}

} // namespace janus::detail
