#include "group/groups.hpp"

#include <type_traits>
#include <utility>

#include "actor/service.hpp"
#include "group/group_service.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

template <class... Frames>
void add_group_frames(FrameTable& table, Groups& groups,
                      std::type_identity<std::variant<Frames...>>)
{
    auto const handler = [&groups](Peer& peer, GroupFrame frame) {
        groups.service().post_frame(peer.context().self, peer.context().node, std::move(frame));
    };
    (table.add<Frames>(handler), ...);
}

} // namespace

void Groups::connect(Peers& peers)
{
    JANUS_ASSERT(service_ == nullptr);
    peers_ = &peers;
    view_ = {};
    add_group_frames(peers.frames(), *this, std::type_identity<GroupFrame>());
}

void Groups::on_view_changed(ViewChange const& change)
{
    LockGuard const guard(lock_);
    view_ = GroupView::of(change.after, change.self);
    if (GroupService* const started = service_.load()) {
        started->post_view(view_);
    }
}

GroupOverview Groups::survey()
{
    GroupService* const started = service_.load();
    return started != nullptr ? started->survey() : GroupOverview();
}

GroupService& Groups::service()
{
    if (service_.load() == nullptr) {
        LockGuard const guard(lock_);
        if (service_.load() == nullptr) {
            service_.store(&start_service<GroupService>(runtime_, peers_, view_));
        }
    }
    return *service_.load();
}

} // namespace janus::detail
