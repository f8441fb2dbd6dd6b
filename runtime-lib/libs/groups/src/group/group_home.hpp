#pragma once
// GroupHome is the one place where a group's messages get their order. It forwards each message to
// the relays, and merges their keys. It is paused until all nodes agree that this node is the home.
// Use it only in the turn of the GroupService.

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "group/group_sender.hpp"
#include "group/key_counts.hpp"

namespace janus::detail {

class GroupHome {
public:
    struct Summary {
        String group;
        std::int64_t members = 0;
        std::size_t nodes = 0;       ///< The number of nodes that have members.
        std::uint64_t published = 0; ///< Counts the messages since this home was created.
    };

    /// Creates a paused home.
    GroupHome(GroupSender& sender, String group) : sender_(sender), group_(std::move(group)) {}

    bool is_paused() const noexcept { return paused_.has_value(); }
    /// Holds back everything that the home would send.
    void pause();
    /// Gives every relay a gap and the keys, and then handles what has waited.
    void resume();

    void on_frame(NodeId from, GroupMembers const& frame);
    void on_frame(NodeId from, GroupPublish frame);
    void on_frame(NodeId from, GroupQuery const& frame);
    /// Forgets a node that is lost or has chosen another home.
    void remove_node(NodeId node);

    bool has_relay_behind() const;
    /// Continues to send to the relays whose nodes have caught up.
    void resume_relays();
    /// Returns whether the home holds nothing that must be kept.
    bool is_unused() const;
    Summary summary() const;

private:
    struct Subscriber {
        std::uint64_t version = 0;
        std::int64_t count = 0;
        std::set<String> keys;
        bool wants_keys = false;
        bool is_behind = false; // messages and keys are skipped until `resume_relays`
    };
    // What waits for the end of a pause.
    struct Paused {
        std::deque<std::pair<NodeId, Publication>> publications;
        std::size_t bytes = 0; // of `publications`
        std::vector<std::pair<NodeId, GroupQuery>> queries;
    };

    void forward(Publication const& publication);
    void update_keys(Subscriber& relay, GroupMembers const& frame);
    void remove_relay(NodeId node);
    void resynchronize(NodeId node, Subscriber& relay);
    bool may_send_to(NodeId node, Subscriber& relay);

    GroupSender& sender_;
    String const group_;
    std::map<NodeId, Subscriber> relays_;
    KeyCounts keys_; // the holders are relays
    std::set<NodeId> publishers_;
    std::uint64_t published_ = 0;
    std::optional<Paused> paused_{Paused()};
};

} // namespace janus::detail
