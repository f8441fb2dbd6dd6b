#include "session/sessions.hpp"

#include "peer/peer.hpp"
#include "session/session_service.hpp"

namespace janus::detail {

namespace {

// The replica through which one activation of a grain writes its session.
class OpenSession final : public Replica {
public:
    OpenSession(SessionInbox& inbox, SessionKey key, std::uint64_t user)
        : inbox_(inbox), key_(std::move(key)), user_(user)
    {}
    ~OpenSession() override
    {
        inbox_.post(
            [key = key_, user = user_](SessionService& service) { service.close(key, user); });
    }

    void write(ReplicaWrite write, Done done) override
    {
        inbox_.post([key = key_, user = user_, bytes = Bytes(write.bytes),
                     done = std::move(done)](SessionService& service) mutable {
            service.write(key, user, std::move(bytes), std::move(done));
        });
    }

private:
    SessionInbox& inbox_;
    SessionKey const key_;
    std::uint64_t const user_;
};

} // namespace

SessionKey session_key_of(GrainContext const& grain)
{
    return std::string(grain.type().name) + ' ' + grain.key();
}

Sessions::Sessions(Placement& placement) : placement_(placement)
{
    placement.host.runtime().slots.set<SessionKeeper>(this);
    placement.peers.frames().add<SessionFrame>([this](Peer& peer, SessionFrame frame) {
        inbox_.post([from = peer.context().node, frame = std::move(frame)](
                        SessionService& service) { service.on_frame(from, frame); });
    });
}

std::shared_ptr<Replica> Sessions::open(GrainContext const& grain, Opened done)
{
    SessionKey key = session_key_of(grain);
    SessionUser const user{placement_.peers.new_number(), std::move(done)};
    inbox_.post([key, user](SessionService& service) { service.open(key, user); });
    return std::make_shared<OpenSession>(inbox_, std::move(key), user.number);
}

void Sessions::on_view_changed(ViewChange const& change)
{
    for (Member const& member : change.changed_members()) {
        if (member.status == Member::dead || member.has_evacuated() || member.id == change.self) {
            inbox_.last_eviction = milliseconds(placement_.host.runtime().elapsed_milliseconds());
        }
    }
    request_scan();
}

void Sessions::request_scan()
{
    if (inbox_.service() != nullptr) {
        inbox_.post([](SessionService& service) { service.begin_scan(); });
    }
}

} // namespace janus::detail
