#pragma once
// LocalMembers puts the messages and events of one group into the mailboxes of its members on this
// node. It never waits for a member. One whose mailbox is full misses messages, and gets `Gap` when
// it has caught up. Use it only in the turn of the GroupService.

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include <janus/group.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

class LocalMembers {
public:
    using Keys = std::shared_ptr<List<String> const>; // sorted

    struct Entry {
        enum class State : std::uint8_t {
            joining, // the home has not acknowledged the member yet
            current,
            behind // the member is owed a `Gap`
        };
        Address actor;
        State state = State::joining;
        bool wants_presence = false;
        std::uint64_t monitor = 0; // the number of the service's monitor on the actor
        String key{};
        Keys reported_keys{}; // from the member's last `Presence`; null before the first
    };

    explicit LocalMembers(Runtime& runtime) : runtime_(runtime) {}

    std::size_t size() const noexcept { return entries_.size(); }
    /// Returns null if the actor is not a member. Adding or removing a member invalidates it.
    Entry* find(Address actor);
    Entry& find_or_add(Address actor);
    void remove(Address actor);
    /// Lets a joining member receive messages from now on.
    void admit(Entry& member);

    /// Gives each member a copy of the message. `stamp` is that of the GroupMessage.
    void deliver(GroupType const& type, Envelope& message, std::uint64_t stamp);
    void deliver_gap();
    /// Gives `Gap` to the members that have caught up, and `Presence` to those that want it and
    /// have not seen `keys`, which may be null.
    void catch_up(Keys const& keys);
    /// Returns whether a full mailbox has left work for another call of `catch_up`.
    bool has_member_behind() const noexcept { return has_member_behind_; }

private:
    bool try_post(Entry const& member, GroupEvent const& event);
    void post_gap(Entry& member);
    void post_gap_if_caught_up(Entry& member);

    Runtime& runtime_;
    std::vector<Entry> entries_;
    std::unordered_map<std::uint32_t, std::size_t> positions_; // by the number of the Pid
    bool has_member_behind_ = false;
};

} // namespace janus::detail
