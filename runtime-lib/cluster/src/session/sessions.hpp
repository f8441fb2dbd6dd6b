#pragma once
// Sessions is the interface of this layer. It keeps each session of a cluster in the memory of two
// nodes, as docs/internals/sessions.md describes. It must outlive the runtime, and is thread-safe.

#include "commit/grain_session.hpp"
#include "membership/membership_listener.hpp"
#include "session/session_frame.hpp"
#include "session/session_inbox.hpp"

namespace janus::detail {

/// Returns the key of the grain's session, which is its type's name, a space and its encoded key.
SessionKey session_key_of(GrainContext const& grain);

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
