#pragma once
// GroupRelay represents a group on a node that has members of it. It registers them with the
// group's home, and passes on to them what the home sends. Use it only in the turn of the
// GroupService.

#include <cstdint>
#include <deque>
#include <optional>
#include <set>

#include "group/group_sender.hpp"
#include "group/key_counts.hpp"
#include "group/local_members.hpp"

namespace janus::detail {

struct JoinRequest {
    String group;
    GroupType const* type = nullptr;
    Address actor;
    std::uint64_t monitor = 0; // the number of the service's monitor on the actor
    String key;
    bool wants_presence = false;
    Reply<void> reply;
};

class GroupRelay {
public:
    GroupRelay(GroupSender& sender, String group, GroupType const& type)
        : sender_(sender), group_(std::move(group)), type_(type), members_(sender.runtime())
    {}

    std::size_t size() const noexcept { return members_.size(); }
    /// Returns the number of the monitor on a member, or 0 if the actor is not a member.
    std::uint64_t monitor_of(Address actor);
    void join(JoinRequest request);
    /// The actor must be a member. Destroy the relay after its last member has left.
    void leave(Address actor);
    /// Registers all members, unless the home already knows them. With `has_rejoined`, no home
    /// does.
    void follow_home(bool has_rejoined);

    void on_frame(NodeId from, GroupAck const& frame);
    void on_frame(NodeId from, GroupMessage const& frame);
    void on_frame(NodeId from, GroupKeys const& frame);

    /// Returns whether a gap or a change of presence waits for `flush`.
    bool has_changes() const noexcept { return has_gap_ || has_new_presence_; }
    bool needs_flush() const noexcept { return has_changes() || members_.has_member_behind(); }
    /// Delivers what has been merged since the last call, as far as the mailboxes have capacity.
    void flush();

private:
    struct PendingJoin {
        std::uint64_t version;
        Address actor;
        Reply<void> reply;
    };

    void register_with(NodeId home);
    void report(GroupMembers change);
    bool listens_to(NodeId node) const noexcept { return node == home_ && !registration_; }
    void flush_gap();

    GroupSender& sender_;
    String const group_;
    GroupType const& type_;
    LocalMembers members_;
    KeyCounts own_keys_; // the holders are members on this node
    std::deque<PendingJoin> joins_;

    NodeId home_ = 0;
    std::uint64_t version_ = 0; // of the last GroupMembers
    // The version of the last registration, until the home has acknowledged it.
    std::optional<std::uint64_t> registration_;

    bool wants_keys_ = false;                  // a member has asked for presence at some time
    std::optional<std::set<String>> all_keys_; // empty until the home has sent them
    LocalMembers::Keys sorted_keys_;           // `all_keys_`, or null if that has changed since
    bool has_new_presence_ = false;
    bool has_gap_ = false;
};

} // namespace janus::detail
