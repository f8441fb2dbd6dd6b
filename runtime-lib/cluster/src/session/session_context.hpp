#pragma once
// SessionContext is what the sessions of one node share: the copies, what is known of the other
// members, and a way to wait. Use it only in the turns of the SessionService.

#include <functional>

#include "session/copy_table.hpp"
#include "session/session_inbox.hpp"
#include "task/until.hpp"

namespace janus::detail {

class SessionContext {
public:
    SessionContext(Placement& its_placement, SessionInbox& its_inbox)
        : placement(its_placement), inbox(its_inbox), membership_(placement.membership())
    {}

    Runtime& runtime() const { return placement.host.runtime(); }
    /// Returns the time since the runtime started.
    Duration now() const { return milliseconds(runtime().elapsed_milliseconds()); }
    /// Returns a function with which any thread can have the session's protocol polled.
    std::function<void()> notifier(SessionKey const& key) const;
    /// Starts a countdown at whose end the session's protocol is polled.
    Countdown countdown(SessionKey const& key, Duration time) const
    {
        return Countdown(runtime(), time, notifier(key));
    }

    // -- Other members

    /// Reads the membership view and the state of the links again, and returns whether either has
    /// changed.
    bool refresh_members();
    MembershipView const& membership() const { return *membership_; }
    /// Returns whether this node holds a lease as `self`. The view then lists all members.
    bool knows_all_members(NodeId self);
    bool is_lost(NodeId node) const { return !membership_->is_live(node); }
    /// Returns whether the link to the member has had no working connection for 5 s.
    bool is_silent(NodeId node) const { return silent_.contains(node); }
    /// Returns whether some other member can hold a backup.
    bool has_backup_candidate() const { return best_rank_ != unsuitable; }
    /// Returns whether a primary cannot continue with this backup, or with none if it is 0.
    bool must_replace_backup(NodeId backup) const;
    /// Returns whether a primary should look for another backup even if no change is waiting.
    bool should_replace_backup(NodeId backup) const;
    /// Returns a random one of the most suitable other members, or 0 if there is none.
    NodeId choose_backup() const;
    void send(NodeId node, SessionFrame const& frame) const;

    Placement& placement;
    SessionInbox& inbox;
    CopyTable copies;

private:
    // A silent member is better than none, because a change must then wait instead of going
    // unreplicated. A lagging member can keep a copy, but may be unable to take the session over.
    enum Rank : std::uint8_t { unsuitable, silent, lagging, same_zone, other_zone };

    Rank rank(Member const& member) const;

    std::shared_ptr<MembershipView const> membership_;
    List<NodeId> silent_;
    std::shared_ptr<ReachTable const> reach_ = placement.chooser.reach();
    Rank best_rank_ = unsuitable;
};

} // namespace janus::detail
