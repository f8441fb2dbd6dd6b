#include "placement/cached_subscriptions.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"
#include <algorithm>

namespace janus::detail {

CachedSubscriptions::CachedSubscriptions(Placement& placement) : placement_(placement)
{
    FrameTable& frames = placement.peers.frames();
    frames.add<RevokeCachedFrame>([this](Peer& peer, RevokeCachedFrame) { on_revoke(peer); });
    frames.add<ReleaseCachedFrame>([this](Peer& peer, ReleaseCachedFrame const& frame) {
        on_release(peer.context().node, {frame.subscriptions.begin(), frame.subscriptions.end()});
        --awaited_replies_;
    });
}

void CachedSubscriptions::revoke()
{
    auto const membership = placement_.membership();
    for (Member const& member : membership->members) {
        if (member.status == Member::active && member.id != placement_.peers.self()) {
            ++awaited_replies_;
            placement_.peers.send(member.id, RevokeCachedFrame{});
        }
    }
}

// The frame is posted, because the last messages may still be among the peer's signals. A watcher
// keeps its subscription, because only its route can remember the epoch.
void CachedSubscriptions::on_revoke(Peer& host)
{
    ReleaseCachedFrame released;
    forget_grains_if(placement_.host, [&](NameRecord const& name) {
        auto const* const location = name.state_as<CachedLocation>();
        if (location == nullptr || location->peer != &host.context().cell ||
            location->is_watching) {
            return false;
        }
        released.subscriptions.push(location->subscription);
        return true;
    });
    PeerHandle const& handle = placement_.peers.directory().of(host.context().cell).handle;
    handle.post([frame = to_frame(released)](Peer& peer) mutable {
        peer.send_frame_after_all(BulkLane::features, std::move(frame));
    });
}

void CachedSubscriptions::on_release(NodeId subscriber, std::vector<std::uint64_t> numbers)
{
    if (numbers.empty()) {
        return;
    }
    std::ranges::sort(numbers);
    auto const released = std::make_shared<ReleasedSubscriptions>(
        ReleasedSubscriptions{subscriber, std::move(numbers)});
    for_each_grain(placement_.host, [&](NameRecord const& name) {
        if (IdleGrain const* const idle = name.idle_grain()) {
            static_cast<Ownership&>(*idle->route).remove(*released);
        } else if (auto const* const activation = name.state_as<GrainActivation>()) {
            post_to_route(address_of(activation->cell()), [released](Route& route) {
                if (Hosting* const here = route.hosting()) {
                    here->on_release(*released);
                }
            });
        }
    });
}

} // namespace janus::detail
