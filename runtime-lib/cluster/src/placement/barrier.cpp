#include "placement/barrier.hpp"

#include "actor/cold_state.hpp"
#include "message/signal.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"

namespace janus::detail {

Barrier::~Barrier()
{
    peers_.tell(target_, {.kind = GrainControl::proceed, .exchange = offer_});
}

void Barrier::follow_messages(Peers& peers, Token const& token,
                              std::vector<Address> const& receivers)
{
    for (Address const receiver : receivers) {
        if (is_elsewhere(receiver)) {
            peers.keep_until_acked(*receiver.cell, token);
        } else {
            post_to_route(receiver, [token](Route& route) { route.follow_mailbox(token, false); });
        }
    }
}

// The question needs no timeout, because the host either replies or is lost.
void notify_watching_grains(Peers& peers, NodeId host, Cell& cell, ExitReason const& reason)
{
    PeerContext const& context = peers.directory().of(peers.cell_for(host)).handle.peer->context();
    std::erase_if(cell.cold_state->monitors, [&](auto const& monitor) {
        Address const watcher = monitor.second;
        if (!watcher.is_grain()) {
            return false;
        }
        auto const notify = [watcher, ended = address_of(cell), number = monitor.first,
                             reason](auto const&) {
            post_signal_about(watcher, Signal::Kind::down, ended, number, reason);
        };
        ArrivalFrame const question{.receiver = context.references.name_of(watcher)};
        peers.call<ArrivalFrame>(host, question, max_timer_delay, notify);
        return true;
    });
}

// The messages do not wait for a full mailbox, because their receiver may be waiting for the asker.
void on_arrival_frame(Peer& peer, ArrivalFrame const& frame)
{
    if (frame.is_reply) {
        return peer.calls().frames().on_reply(frame);
    }
    ArrivalFrame const reply{.number = frame.number, .is_reply = true};
    Barrier::Token const token(nullptr, [asker = peer.context().handle, reply](void const*) {
        asker.post([reply](Peer& own) { own.send_frame(BulkLane::features, to_frame(reply)); });
    });
    Address const receiver = peer.context().references.import_actor(frame.receiver, {});
    if (receiver.is_grain()) {
        post_to_route(receiver, [token](Route& route) { route.follow_mailbox(token, true); });
    } else if (receiver.cell != nullptr && is_elsewhere(receiver)) {
        peer.context().peers.keep_until_acked(*receiver.cell, token);
    }
}

} // namespace janus::detail
