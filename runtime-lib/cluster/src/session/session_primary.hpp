#pragma once
// SessionPrimary is one node's responsibility for one session. It takes the session over, copies
// each change to the backup, replaces the backup when necessary, and ends the session when it
// expires. It is independent of the grain, which may be inactive or unknown to this node. Use it
// only in the turns of the SessionService.

#include "commit/grain_session.hpp"
#include "session/session_copies.hpp"

namespace janus::detail {

/// An activation of a grain that has opened its session.
struct SessionUser {
    std::uint64_t number;         ///< Unique on this node.
    SessionKeeper::Opened opened; ///< Null once it has been called.
};

class SessionPrimary {
public:
    /// `key` must outlive this object. Without a user, the first `poll` checks the row, and takes
    /// the session over only if no other member is its primary.
    SessionPrimary(SessionContext& context, SessionKey const& key);
    SessionPrimary(SessionPrimary const&) = delete;
    SessionPrimary& operator=(SessionPrimary const&) = delete;

    /// Continues the protocol. Returns true when it has ended, and the object must be destroyed.
    bool poll();

    // -- The grain. The calls of a user that has been replaced fail or have no effect.
    void open(SessionUser user);
    void write(std::uint64_t user, Bytes bytes, Replica::Done done);
    void close(std::uint64_t user);
    bool is_in_use() const { return user_.has_value(); }

    // -- Maintenance is the work that no turn waits for. The service limits how much of it runs.
    bool needs_maintenance() const;
    /// Allows one step of maintenance, and keeps the token until that step ends.
    void allow_maintenance(WorkCounter& running) { maintenance_.emplace(running); }
    bool is_maintaining() const { return maintenance_.has_value(); }

    SessionCopies& copies() { return copies_; }
    /// Returns whether the session exists and its takeover is complete.
    bool is_established() const { return is_serving_ && row_.location().copy != 0; }
    bool has_backup() const { return !context_.is_lost(row_.location().backup); }

private:
    struct Change {
        Bytes bytes;
        Replica::Done done;
    };

    PolledTask<> run();
    PolledTask<bool> claim_row();
    PolledTask<bool> take_copies_over();
    PolledTask<> serve();
    PolledTask<bool> check_ownership();
    PolledTask<bool> replicate_change();
    PolledTask<bool> maintain();
    void request_adoption(NodeId owner);
    void drop_unnamed_copies();
    void end_user();

    bool is_opening() const { return user_ && user_->opened; }
    bool is_superseded() const;
    bool has_expired() const;
    bool must_hand_over() const;

    SessionContext& context_;
    SessionKey const& key_;
    NodeId const self_;
    SessionRow row_{context_, key_};
    SessionCopies copies_{context_, key_, row_, self_};
    std::optional<SessionUser> user_;
    std::uint64_t checked_user_ = 0; // the user that was waiting before the row was last read
    Duration unused_since_;
    std::optional<Change> change_;
    std::optional<WorkCounter::Token> maintenance_;
    bool is_serving_ = false;
    PolledTask<> task_;
};

/// How long a node leaves a sealed copy alone, so that the next primary can finish its takeover.
inline constexpr Duration session_takeover_time = seconds(2);

} // namespace janus::detail
