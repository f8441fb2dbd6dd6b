#pragma once
// LoadBalancer migrates grains by load and affinity. A busy node invites another one to an
// exchange, in which only the inviting node gives grains away. A node takes part in one exchange at
// a time, so that no other migration spoils the estimate of a gain. It runs on the network thread.

#include <optional>

#include "placement/route_context.hpp"
#include "rebalancing/exchange_frame.hpp"
#include "rebalancing/load_meter.hpp"
#include "rebalancing/migration_backoff.hpp"
#include "task/until.hpp"

namespace janus::detail {

class LoadBalancer {
public:
    /// Registers a frame handler, so the node must not be listening yet.
    explicit LoadBalancer(Placement& placement);
    LoadBalancer(LoadBalancer const&) = delete;
    LoadBalancer& operator=(LoadBalancer const&) = delete;

    /// Measures and rebalances for as long as the network runs.
    void start();
    /// Returns whether the Leveller must leave the grain alone, because the two would otherwise
    /// undo each other's migrations.
    bool is_responsible_for(Address grain);

private:
    bool try_prepare_exchange();
    void invite_next_member();
    void on_frame(NodeId sender, ExchangeFrame const& frame);
    void poll();
    std::function<void()> notifier();
    Countdown countdown(Duration time);

    PolledTask<> run_as_source();
    PolledTask<> run_as_target();
    PolledTask<bool> is_store_fast(Address grain);
    PolledTask<> migrate(std::vector<Address> grains);
    std::vector<Address> plan(ExchangeFrame const& acceptance);
    void end_as_source();
    void send(ExchangeId exchange, ExchangeFrame frame);

    Placement& placement_;
    LoadMeter meter_{placement_};
    MigrationBackoff backoff_;
    std::optional<PolledTask<>> task_; // the running exchange
    ExchangeId exchange_;
    std::optional<ExchangeFrame> end_; // the source's last frame, if this node is the target
    std::uint64_t invitations_ = 0;
    Duration next_invitation_at_;
    Duration busy_until_;     // until then, this node or another one counts as busy
    double shifted_load_ = 0; // what this node has given away since its history began
};

} // namespace janus::detail
