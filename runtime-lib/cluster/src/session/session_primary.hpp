#pragma once
// The protocol of the node that is responsible for one session; see docs/internals/sessions.md.

#include "commit/grain_session.hpp"
#include "session/session_context.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

// SessionRow reads and writes the row in the store that says where the copies of one session are.
// The row never holds the session's bytes. Its owner is the session's primary, and its epoch fences
// former primaries (decision 146). Requests are repeated after transient errors. Use it only in the
// turns of the SessionService.
class SessionRow {
public:
    enum class Written : std::uint8_t { yes, no, unknown };

    /// `key` must outlive this object.
    SessionRow(SessionContext& context, SessionKey const& key) : context_(context), key_(key) {}

    static StoreKey store_key(SessionKey key);

    /// Reads the row. Yields false after a permanent error, which it logs.
    PolledTask<bool> read();
    /// Tries once to give the row, as it was last seen, to `node`. Yields whether that is known to
    /// have succeeded.
    PolledTask<bool> claim_for(NodeId node);
    /// Writes the location, or erases the row if the location is empty. Unless it yields `yes`,
    /// this node can no longer write the row.
    PolledTask<Written> write(CopyLocation location);
    /// Reports that this node no longer relies on owning the row.
    void release();

    // -- the row as it was last seen
    NodeId owner() const { return owner_; }
    std::uint64_t epoch() const { return epoch_; }
    std::uint64_t etag() const { return etag_; }
    CopyLocation const& location() const { return location_; }

private:
    template <class Result, class Request> PolledTask<Result> call_with_retries(Request request);
    void remember(StoreRow const& row);

    SessionContext& context_;
    SessionKey const& key_;
    NodeId owner_ = 0;
    std::uint64_t epoch_ = 0;
    std::uint64_t etag_ = 0;
    CopyLocation location_;
};

// SessionCopies installs, updates, fetches and drops the copies of one session, on behalf of the
// node that owns the session's row. One request is open at a time. Use it only in the turns of the
// SessionService.
class SessionCopies {
public:
    /// `key` and `row` must outlive this object.
    SessionCopies(SessionContext& context, SessionKey const& key, SessionRow& row, NodeId self)
        : context_(context), key_(key), row_(row), self_(self)
    {}

    /// Returns this node's copy that the row names, or null.
    SessionCopy* own() const { return context_.copies.find(key_, row_.location().copy); }

    /// Seals one of the copies that the row names, and yields its bytes. Yields nothing if no
    /// member has one.
    PolledTask<std::optional<Bytes>> fetch();
    /// Yields whether both copies have the bytes. This node's copy must exist and not be sealed.
    PolledTask<bool> update(Bytes bytes);
    /// Installs new copies, names them in the row, and then drops the former ones. Yields false if
    /// this node has lost the row.
    PolledTask<bool> replace(Bytes bytes);
    /// Erases the row, and then drops the copies. Yields false if this node has lost the row.
    PolledTask<bool> erase();

    /// Handles `done` and `refused`.
    void on_reply(NodeId from, SessionFrame const& reply);

private:
    void begin_request();
    void send(NodeId node, SessionFrame frame) const;
    PolledTask<bool> ask_backup(NodeId backup, SessionFrame frame);
    bool ask_for_copy(CopyLocation const& location);
    bool may_rejoin(NodeId node) const;
    void drop(CopyLocation const& location) const;

    SessionContext& context_;
    SessionKey const& key_;
    SessionRow& row_;
    NodeId const self_;
    std::uint64_t request_ = 0;
    std::optional<Bytes> reply_; // from the first node that has carried the request out
    std::set<NodeId> asked_;     // only by `fetch`
    std::set<NodeId> refusers_;
};

/// An activation of a grain that has opened its session.
struct SessionUser {
    std::uint64_t number;         ///< Unique on this node.
    SessionKeeper::Opened opened; ///< Null once it has been called.
};

// SessionPrimary is one node's responsibility for one session. It takes the session over, copies
// each change to the backup, replaces the backup when necessary, and ends the session when it
// expires. It is independent of the grain, which may be inactive or unknown to this node. Use it
// only in the turns of the SessionService.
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
