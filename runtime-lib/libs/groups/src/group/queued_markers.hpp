#pragma once
// QueuedMarkers tracks the markers that end the service's queue. One marker that has not been
// handled yet can stand for any number of dropped publications, so an overloaded service need not
// queue one for each of them. It is thread-safe.

#include <map>
#include <set>
#include <utility>

#include "group/group_frames.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class QueuedMarkers {
public:
    using Marker = std::pair<FrameKind, String>; // the kind of its frame, and its group

    /// Records a marker from the node. Returns false if an equal one already takes its place.
    bool add(NodeId from, Marker marker)
    {
        LockGuard const guard(lock_);
        return last_[from].insert(std::move(marker)).second;
    }
    /// Call it before the marker is handled.
    void remove(NodeId from, Marker const& marker)
    {
        LockGuard const guard(lock_);
        if (auto const found = last_.find(from); found != last_.end()) {
            found->second.erase(marker);
        }
    }
    /// Call it for every other frame, because later losses need a marker after that frame.
    void clear(NodeId from)
    {
        LockGuard const guard(lock_);
        last_.erase(from);
    }

private:
    Lock lock_;
    std::map<NodeId, std::set<Marker>> last_; // the markers that no other frame of the node follows
};

} // namespace janus::detail
