#pragma once
// CopyTable holds the copies of sessions on one node, both those of primaries and those of backups.
// It outlasts the node's member id, so that a node which rejoins still has its copies. A session
// usually has one copy here, and two while its copies are being replaced. It is not thread-safe.

#include <map>
#include <vector>

#include "message/node_directory.hpp"
#include "session/session_frame.hpp"

namespace janus::detail {

struct SessionCopy {
    CopyId id;
    Bytes bytes;
    NodeId primary;
    NodeId holder; ///< This node's member id when the copy was installed.
    // Once the row has a later version than this without naming the copy, it never will.
    std::uint64_t epoch;
    std::uint64_t etag;
    Duration used_at;              ///< The time of the last update, or of the last look at the row.
    Duration not_checked_before{}; ///< Gives another node time to finish taking the session over.
    bool is_sealed = false;
};

class CopyTable {
public:
    using Copies = std::map<SessionKey, std::vector<SessionCopy>, std::less<>>;

    void add(SessionKey const& key, SessionCopy copy) { copies_[key].push_back(std::move(copy)); }
    /// Returns null if there is no such copy. Adding or removing a copy invalidates the pointer.
    SessionCopy* find(std::string_view key, CopyId id);
    /// Deletes the session's copies for which `is_removed` returns true. It may change the others.
    template <class Predicate> void remove_if(std::string_view key, Predicate is_removed)
    {
        auto const found = copies_.find(key);
        if (found == copies_.end()) {
            return;
        }
        std::vector<SessionCopy> kept;
        for (SessionCopy& copy : found->second) {
            if (!is_removed(copy)) {
                kept.push_back(std::move(copy));
            }
        }
        found->second = std::move(kept);
        if (found->second.empty()) {
            copies_.erase(found);
        }
    }
    Copies const& all() const { return copies_; }

private:
    Copies copies_;
};

inline SessionCopy* CopyTable::find(std::string_view key, CopyId id)
{
    if (auto const found = copies_.find(key); found != copies_.end()) {
        for (SessionCopy& copy : found->second) {
            if (copy.id == id) {
                return &copy;
            }
        }
    }
    return nullptr;
}

} // namespace janus::detail
