#pragma once
// GroupService is the cell in which all homes and relays of one node run. It handles frames,
// requests and views in the order in which they were posted, and lives as long as its node.

#include <deque>
#include <memory>

#include "actor/signal_body.hpp"
#include "group/group_homes.hpp"
#include "group/group_relays.hpp"
#include "group/group_survey.hpp"
#include "group/queued_markers.hpp"
#include "peer/frame_calls.hpp"
#include "peer/peer_timer.hpp"

namespace janus::detail {

class GroupService final : public SignalBody {
public:
    /// `peers` is null outside of a cluster.
    GroupService(Cell& own_cell, Peers* peers, GroupView const& view);

    // -- any thread
    GroupSender& sender() noexcept { return sender_; }
    void post_view(GroupView view);
    /// `self` is the member id under which this node has received the frame.
    void post_frame(NodeId self, NodeId from, GroupFrame frame);
    /// Chooses the number of the request's monitor, and creates that monitor.
    void post_join(JoinRequest request);
    void post_leave(String group, Address actor);
    void post_query(String group, bool wants_keys, Reply<GroupList> reply);
    /// Has the survey updated soon, and returns the result of the previous update.
    GroupOverview survey();

    // -- SignalBody
    std::string_view name() const noexcept override { return "groups"; }
    Turn begin() override { return Turn::continues; }
    Turn handle(std::unique_ptr<Signal> signal) override;
    bool has_work() noexcept override;
    Turn work() override;

private:
    template <class F> void post(F task, Level level = one_message);
    void set_view(GroupView view);
    void on_frame(NodeId from, GroupFrame frame);
    void ask_home(GroupQuery query, Reply<GroupList> reply);
    void handle_queued();
    bool needs_timer() const;
    void on_timer();

    Address const address_;
    QueuedMarkers markers_;
    GroupSender sender_;
    GroupView view_;
    GroupHomes homes_{sender_};
    GroupRelays relays_{sender_, address_};
    // Queries cannot use `Peers::call`, because the home may be this node, or may change.
    FrameCalls queries_{cell()};
    std::uint64_t last_query_ = 0;
    GroupSurvey survey_;
    std::deque<std::unique_ptr<Signal>> queue_;
    std::size_t turn_cost_ = 0; // in deliveries
    PeerTimer timer_;
    bool delays_idleness_ = false; // `cluster.idle()` waits for the next flush
};

} // namespace janus::detail
