#pragma once
// What the sessions of one node share: their copies, and the way into the SessionService.

#include <atomic>
#include <functional>
#include <map>
#include <vector>

#include "message/node_directory.hpp"
#include "placement/placement.hpp"
#include "session/session_frame.hpp"
#include "task/until.hpp"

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

// CopyTable holds the copies of sessions on one node, both those of primaries and those of backups.
// It outlasts the node's member id, so that a node which rejoins still has its copies. A session
// usually has one copy here, and two while its copies are being replaced. It is not thread-safe.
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

class SessionService;

// SessionInbox takes work from any thread to the SessionService, and keeps its order. It starts the
// service on first use, so a program without sessions has none. It outlives the service.
class SessionInbox {
public:
    using Work = std::function<void(SessionService&)>;

    explicit SessionInbox(Placement& placement) : placement_(placement) {}

    /// Runs `work` in the service's turn. The work is dropped if the service has been destroyed.
    void post(Work work);
    /// Returns null before the first `post`, and after the service has been destroyed.
    SessionService* service();

    // -- for the service
    bool has_work() const noexcept { return has_work_.load(); }
    void swap_with(std::vector<Work>& empty);
    void close();

    // -- what the service shares with other threads
    /// When a member was last declared dead or this node joined, since the runtime started.
    std::atomic<Duration> last_eviction{};
    /// False while this node has a copy that another member should take before this node leaves.
    std::atomic<bool> may_leave{true};

private:
    Placement& placement_;
    Lock lock_;
    SessionService* service_ = nullptr;
    bool is_closed_ = false;
    std::vector<Work> waiting_;
    std::atomic<bool> has_work_{false};
};

// SessionContext is what the sessions of one node share: the copies, what is known of the other
// members, and a way to wait. Use it only in the turns of the SessionService.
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
