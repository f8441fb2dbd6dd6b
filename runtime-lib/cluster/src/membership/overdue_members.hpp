#pragma once
// OverdueMembers lists the members whose heartbeat is more than 3 s overdue. Such a member probably
// cannot reach the store, so it should get no new grains. It is thread-safe.

#include <set>
#include <utility>

#include "message/node_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class OverdueMembers {
public:
    bool contains(NodeId member) const
    {
        LockGuard const guard(lock_);
        return members_.contains(member);
    }

    void assign(std::set<NodeId> members)
    {
        LockGuard const guard(lock_);
        members_ = std::move(members);
    }

private:
    mutable Lock lock_;
    std::set<NodeId> members_;
};

} // namespace janus::detail
