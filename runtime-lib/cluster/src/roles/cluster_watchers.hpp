#pragma once
// ClusterWatchers sends the events of `cluster.watch` to the actors that have subscribed. It runs
// on the network thread.

#include <vector>

#include <janus/cluster.hpp>

#include "membership/membership_listener.hpp"

namespace janus::detail {

class ClusterWatchers final : public MembershipListener {
public:
    // Subscribes the actor, and sends it `Up` for each active member of `view`.
    void add(ActorRef<ClusterEvent> const& actor, MembershipView const& view);
    void remove(ActorRef<ClusterEvent> const& actor) { std::erase(watchers_, actor); }
    void on_view_changed(ViewChange const& change) override;

private:
    template <class Event> void tell_all(Event const& event) const;

    std::vector<ActorRef<ClusterEvent>> watchers_;
    NodeId active_self_ = 0; // this node's id, while watchers know it as an active member
    NodeId cut_self_ = 0;    // the former id for which they have received `Cut`
};

} // namespace janus::detail
