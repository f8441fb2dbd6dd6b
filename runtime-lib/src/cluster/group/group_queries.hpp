#pragma once
// GroupQueries asks the homes of groups for their members, and asks again if a home changes before
// it has replied. Use it only in the turn of the GroupService.

#include <map>
#include <utility>

#include <janus/reply.hpp>

#include "group/group_sender.hpp"

namespace janus::detail {

class GroupQueries {
public:
    explicit GroupQueries(GroupSender& sender) : sender_(sender) {}

    void ask(String const& group, bool wants_keys, Reply<GroupList> reply)
    {
        // All queries have the same timeout, so the oldest are the first to be abandoned.
        while (!open_.empty() && open_.begin()->second.reply.reply_slot()->is_abandoned()) {
            open_.erase(open_.begin());
        }
        GroupQuery const query{group, ++last_number_, wants_keys};
        NodeId const home = sender_.home_of(group);
        open_.emplace(query.number, Open{query, home, std::move(reply)});
        sender_.send(home, query);
    }
    void on_frame(GroupList frame)
    {
        if (auto open = open_.extract(frame.number)) {
            open.mapped().reply.send(std::move(frame));
        }
    }
    /// Repeats the queries whose home has changed, or all queries if this node `has_rejoined`.
    void follow_homes(bool has_rejoined)
    {
        for (auto& [number, open] : open_) {
            NodeId const home = sender_.home_of(open.query.group);
            if (std::exchange(open.home, home) != home || has_rejoined) {
                sender_.send(home, open.query);
            }
        }
    }

private:
    struct Open {
        GroupQuery query;
        NodeId home;
        Reply<GroupList> reply;
    };

    GroupSender& sender_;
    std::map<std::uint64_t, Open> open_;
    std::uint64_t last_number_ = 0;
};

} // namespace janus::detail
