#pragma once
// Keeps each session of a cluster in the memory of two nodes, a primary and a backup. A SessionRow
// in the store names them. Grains reach their sessions through Sessions, which posts all work to
// the SessionService. docs/internals/sessions.md describes the protocol.

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "actor/signals.hpp"
#include "commit/grain_session.hpp"
#include "membership/membership.hpp"
#include "peer/frames.hpp"
#include "placement/placement.hpp"
#include "store/runtime_rows.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// Identifies a session. It is the key of the session's row.
using SessionKey = std::string;
/// A random number that the primary's copy and the backup's copy share. It is never 0.
using CopyId = std::uint64_t;

/// The one kind of frame with which nodes replicate sessions.
struct SessionFrame {
    enum Operation : std::uint8_t {
        install = 1, ///< Creates a copy.
        update,      ///< Replaces the bytes of a copy, unless the copy is sealed.
        fetch,       ///< Seals a copy and returns its bytes.
        drop,        ///< Deletes a copy. It has no reply.
        adopt,       ///< Reports that the sender has given the row to the receiver. No reply.
        done,        ///< The reply to a request that has succeeded.
        refused,     ///< The reply if the copy is missing, or is sealed against an update.
        salvage      ///< Like `fetch`, for the latest copy from before the lossy timeline `epoch`.
    };

    std::uint8_t operation = 0;
    Bytes key{};
    CopyId copy = 0;
    Bytes bytes{};
    std::uint64_t request = 0; ///< A number that the reply repeats.
    /// For `install`, the version of the row that the write which names the copy will expect. The
    /// reply to `fetch` and `salvage` repeats that.
    std::uint64_t epoch = 0;
    std::uint64_t etag = 0;
    JANUS_FRAME(session, operation, key, copy, bytes, request, epoch, etag)
};

/// Returns the key of the grain's session, which is its type's name, a space and its encoded key.
SessionKey session_key_of(GrainContext const& grain);

/// The row in the store that says where the copies of one session are. It never holds the session's
/// bytes. Its owner is the session's primary, and its epoch fences former primaries.
struct SessionRow {
    static StoreKey store_key(SessionKey key)
    {
        return {std::string(session_row_type), std::move(key)};
    }
    static SessionRow of(StoreRow const& row)
    {
        return {row.owner, row.epoch, row.etag, CopyLocation::in(row)};
    }

    NodeId owner = 0;
    std::uint64_t epoch = 0;
    std::uint64_t etag = 0;
    CopyLocation location;
};

/// One copy of a session's bytes. A takeover seals it, after which it accepts no update.
struct SessionCopy {
    CopyId id;
    Bytes bytes;
    NodeId primary;
    NodeId holder; ///< This node's member id when the copy was installed.
    /// Once the row has a later version than this without naming the copy, it never will.
    std::uint64_t epoch;
    std::uint64_t etag;
    Duration used_at;              ///< The time of the last update, or of the last look at the row.
    std::uint64_t lossy_timeline;  ///< When it was installed.
    Duration not_checked_before{}; ///< Gives another node time to finish taking the session over.
    bool is_sealed = false;
};

/// CopyTable holds the copies of sessions on one node, both those of primaries and those of
/// backups. It outlasts the node's member id, so that a node which rejoins still has its copies. A
/// session usually has one copy here, and two while its copies are being replaced. It is not
/// thread-safe.
class CopyTable {
public:
    using Copies = std::map<SessionKey, std::vector<SessionCopy>, std::less<>>;

    void add(SessionKey const& key, SessionCopy copy) { copies_[key].push_back(std::move(copy)); }
    /// Returns null if there is no such copy. Adding or removing a copy invalidates the pointer.
    SessionCopy* find(std::string_view key, CopyId id)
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
    /// Returns the latest copy that was installed before the given lossy timeline, or null.
    SessionCopy* find_older(std::string_view key, std::uint64_t lossy_timeline)
    {
        SessionCopy* latest = nullptr;
        for_each(key, [&](SessionCopy& copy) {
            if (copy.lossy_timeline < lossy_timeline &&
                (latest == nullptr ||
                 std::pair(copy.epoch, copy.etag) > std::pair(latest->epoch, latest->etag))) {
                latest = &copy;
            }
        });
        return latest;
    }
    /// Calls `visit` for each copy of the session.
    template <class Visit> void for_each(std::string_view key, Visit visit)
    {
        if (auto const found = copies_.find(key); found != copies_.end()) {
            for (SessionCopy& copy : found->second) {
                visit(copy);
            }
        }
    }

    /// Deletes the session's copies for which `is_removed` returns true.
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

/// An activation of a grain that has opened its session.
struct SessionUser {
    std::uint64_t number;         ///< Unique on this node.
    SessionKeeper::Opened opened; ///< Null once it has been called.
};

class SessionPrimary;
class SessionService;

/// Sessions takes the calls of grains, the frames and the membership events to the SessionService.
/// It must outlive the runtime, and is thread-safe.
class Sessions final : public SessionKeeper, public MembershipListener {
public:
    using Work = std::function<void(SessionService&)>;

    /// Registers its frames and makes itself the keeper of the node's sessions.
    explicit Sessions(Placement& placement);

    std::shared_ptr<Replica> open(GrainContext const& grain, Opened done) override;
    /// Runs `work` in the service's turn, after all earlier work. The first call starts the
    /// service, so a program without sessions has none. The work is dropped if the service has been
    /// destroyed.
    void post(Work work);

    /// Returns whether a draining node has no copy left that another member should take.
    bool may_leave() const noexcept { return may_leave_.load(); }
    /// Returns null if this node has had nothing to do with sessions. Only simulations may use it.
    SessionService* service();

    /// `Placement` must have received the view before.
    void on_view_changed(ViewChange const& change) override;
    void on_grains_lost() override { request_scan(); }

    /// When a member was last declared dead or this node joined, since the runtime started.
    std::atomic<Duration> last_eviction{};

private:
    friend class SessionService;

    void request_scan();

    Placement& placement_;
    Lock lock_;
    SessionService* service_ = nullptr;
    bool is_closed_ = false;
    std::vector<Work> waiting_;
    std::atomic<bool> has_work_{false};
    std::atomic<bool> may_leave_{true};
};

/// SessionService is the cell in which all session protocols of one node run, so they need no
/// locks. It serves the other nodes' requests for its copies, polls its primaries, and looks for
/// sessions that need maintenance. Other threads reach it through `Sessions::post`.
class SessionService final : public Service {
public:
    SessionService(Cell& cell, Placement& its_placement, Sessions& its_sessions);
    ~SessionService() override;

    // -- events
    /// Makes this node the session's primary, and then passes the session's bytes to `user.opened`.
    void open(SessionKey const& key, SessionUser user);
    /// Replicates a change. `done` gets `NodeLost` if the user or this primary has been replaced.
    void write(SessionKey const& key, std::uint64_t user, Bytes bytes, Replica::Done done);
    /// Reports that the user has ended, which starts the time until the session expires.
    void close(SessionKey const& key, std::uint64_t user);
    /// Handles a request or a reply from another member.
    void on_frame(NodeId from, SessionFrame const& frame);
    /// Continues the protocol of the session's primary, if this node has one.
    void poll(std::string_view key);
    /// Begins to look at all sessions. Call it when the members have changed.
    void begin_scan();

    // -- for the primaries

    /// Simulations also inspect the copies, between turns.
    CopyTable& copies() { return copies_; }
    Runtime& runtime() const { return placement.host.runtime(); }
    /// Returns the time since the runtime started.
    Duration now() const { return milliseconds(runtime().elapsed_milliseconds()); }
    MembershipView const& membership() const { return *membership_; }
    /// Reads the view again if it has changed, and returns whether this node holds a lease as
    /// `self`. The view then lists all members.
    bool refresh_members_under_lease(NodeId self);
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

    // -- SignalBody
    std::string_view name() const noexcept override { return "sessions"; }
    bool has_work() noexcept override;
    Turn work() override;

    Placement& placement;
    Sessions& sessions;

private:
    // A silent member is better than none, because a change must then wait instead of going
    // unreplicated. A lagging member can keep a copy, but may be unable to take the session over.
    enum Rank : std::uint8_t { unsuitable, silent, lagging, same_zone, other_zone };
    using Primaries = std::map<SessionKey, std::unique_ptr<SessionPrimary>, std::less<>>;

    // A scan takes several turns if there are many sessions, so that it delays no change for long.
    struct Scan {
        SessionKey next_key; // the sessions with smaller keys have been inspected
        std::int64_t primaries = 0;
        std::int64_t backups = 0;
        std::int64_t single_copies = 0;
        bool has_found_work = false; // including work that is running, or is not due yet
    };

    // Reads the membership view and the state of the links again, and returns whether either has
    // changed.
    bool refresh_members();
    Rank rank(Member const& member) const;
    SessionPrimary* find(std::string_view key) const;
    SessionPrimary& find_or_add(SessionKey const& key);
    bool serve_request(NodeId from, SessionFrame const& request, SessionFrame& reply);
    bool may_lack_primary(SessionCopy const& copy) const;
    void on_scan_timer();
    void continue_scan();
    void inspect(SessionKey const& key);
    void finish_scan();
    void start_maintenance();
    bool may_leave() const;

    CopyTable copies_;
    std::shared_ptr<MembershipView const> membership_;
    List<NodeId> silent_;
    std::shared_ptr<ReachTable const> reach_;
    Rank best_rank_ = unsuitable;
    WorkCounter maintenance_;
    Primaries primaries_;
    std::deque<SessionKey> backlog_;      // the sessions that wait for their turn of maintenance
    std::vector<Sessions::Work> running_; // swapped with `Sessions::waiting_` to reuse memory
    std::optional<Scan> scan_;
    Duration next_scan_at_; // unless the members change before
    PeerTimer scan_timer_;
};

} // namespace janus::detail
