#pragma once
// SessionService is the cell in which all session protocols of one node run, so they need no locks.
// It serves the other nodes' requests for its copies, polls its primaries, and looks for sessions
// that need maintenance. Other threads reach it through the SessionInbox.

#include <deque>

#include "actor/service.hpp"
#include "peer/peer_timer.hpp"
#include "session/session_primary.hpp"

namespace janus::detail {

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
    /// Looks at all sessions. Call it when the members have changed.
    void scan();

    /// Simulations inspect the copies between turns.
    CopyTable& copies() { return context_.copies; }

    // -- SignalBody
    std::string_view name() const noexcept override { return "sessions"; }
    bool has_work() noexcept override;
    Turn work() override;

private:
    using Primaries = std::map<SessionKey, std::unique_ptr<SessionPrimary>, std::less<>>;

    SessionPrimary* find(std::string_view key) const;
    SessionPrimary& find_or_add(SessionKey const& key);
    bool serve_request(NodeId from, SessionFrame const& request, SessionFrame& reply);
    bool is_due_for_check(SessionCopy const& copy) const;
    void start_maintenance();
    bool may_leave() const;

    SessionContext context_;
    WorkCounter maintenance_;
    Primaries primaries_;
    std::deque<SessionKey> backlog_; // the sessions that wait for their turn of maintenance
    std::vector<SessionInbox::Work> running_; // swapped with the inbox's vector to reuse memory
    PeerTimer scan_timer_;
    PeerTimer sleep_timer_;
};

} // namespace janus::detail
