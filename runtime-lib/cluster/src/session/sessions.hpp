#pragma once
// Keeps each session of a cluster in the memory of two nodes, as docs/internals/sessions.md
// describes.

#include <deque>

#include "actor/signals.hpp"
#include "commit/grain_session.hpp"
#include "membership/membership.hpp"
#include "peer/peer_context.hpp"
#include "session/session_context.hpp"
#include "session/session_frame.hpp"
#include "session/session_primary.hpp"

namespace janus::detail {

// SessionService is the cell in which all session protocols of one node run, so they need no locks.
// It serves the other nodes' requests for its copies, polls its primaries, and looks for sessions
// that need maintenance. Other threads reach it through the SessionInbox.
class SessionService final : public Service {
public:
    SessionService(Cell& cell, Placement& placement, SessionInbox& inbox);
    ~SessionService() override { context_.inbox.close(); }

    // -- events
    void open(SessionKey const& key, SessionUser user);
    void write(SessionKey const& key, std::uint64_t user, Bytes bytes, Replica::Done done);
    void close(SessionKey const& key, std::uint64_t user);
    void on_frame(NodeId from, SessionFrame const& frame);
    /// Continues the protocol of the session's primary, if this node has one.
    void poll(std::string_view key);
    /// Begins to look at all sessions. Call it when the members have changed.
    void begin_scan();

    /// Simulations inspect the copies between turns.
    CopyTable& copies() { return context_.copies; }

    // -- SignalBody
    std::string_view name() const noexcept override { return "sessions"; }
    bool has_work() noexcept override;
    Turn work() override;

private:
    using Primaries = std::map<SessionKey, std::unique_ptr<SessionPrimary>, std::less<>>;

    // A scan takes several turns if there are many sessions, so that it delays no change for long.
    struct Scan {
        SessionKey next_key; // the sessions with smaller keys have been inspected
        std::int64_t primaries = 0;
        std::int64_t backups = 0;
        std::int64_t single_copies = 0;
        bool has_found_work = false; // including work that is running, or is not due yet
    };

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

    SessionContext context_;
    WorkCounter maintenance_;
    Primaries primaries_;
    std::deque<SessionKey> backlog_; // the sessions that wait for their turn of maintenance
    std::vector<SessionInbox::Work> running_; // swapped with the inbox's vector to reuse memory
    std::optional<Scan> scan_;
    Duration next_scan_at_; // unless the members change before
    PeerTimer scan_timer_;
};

/// Returns the key of the grain's session, which is its type's name, a space and its encoded key.
SessionKey session_key_of(GrainContext const& grain);

// Sessions is the interface of this layer. It keeps each session of a cluster in the memory of two
// nodes, as docs/internals/sessions.md describes. It must outlive the runtime, and is thread-safe.
class Sessions final : public SessionKeeper, public MembershipListener {
public:
    /// Registers its frames and makes itself the keeper of the node's sessions.
    explicit Sessions(Placement& placement);

    std::shared_ptr<Replica> open(GrainContext const& grain, Opened done) override;

    /// Returns whether a draining node has no copy left that another member should take.
    bool may_leave() const noexcept { return inbox_.may_leave.load(); }
    /// Returns null if this node has had nothing to do with sessions. Only simulations may use it.
    SessionService* service() { return inbox_.service(); }

    /// `Placement` must have received the view before.
    void on_view_changed(ViewChange const& change) override;
    void on_grains_lost() override { request_scan(); }

private:
    void request_scan();

    Placement& placement_;
    SessionInbox inbox_{placement_};
};

} // namespace janus::detail
