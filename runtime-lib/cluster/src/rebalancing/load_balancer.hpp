#pragma once
// Migrates grains between running nodes, to even out their load and their number of grains.
// docs/internals/rebalancing.md describes how.

#include <cstdint>
#include <map>
#include <optional>

#include <janus/values/time_values.hpp>

#include "peer/frames.hpp"
#include "placement/placement.hpp"
#include "placement/route_context.hpp"
#include "rebalancing/load_history.hpp"
#include "task/until.hpp"

namespace janus::detail {

// The frame with which two nodes hold an exchange; see docs/internals/rebalancing.md.

struct ExchangeFrame {
    static constexpr FrameKind kind = FrameKind::exchange;
    enum Step : std::uint8_t {
        invite = 1, // from the source, which may give grains away
        accept,     // from the target, with its load
        decline,
        end // from the source, which sends it to all members if it has shifted much load
    };

    std::uint8_t step = 0;
    std::uint64_t exchange = 0; // the number that the source has assigned
    std::uint32_t load_microcores = 0;
    std::uint32_t cores = 1;
    bool has_shifted_load = false; // the measurements from before the exchange are outdated

    std::uint64_t& call_number() { return exchange; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("step", step);
        archive& boost::serialization::make_nvp("exchange", exchange);
        archive& boost::serialization::make_nvp("load", load_microcores);
        archive& boost::serialization::make_nvp("cores", cores);
        archive& boost::serialization::make_nvp("has_shifted_load", has_shifted_load);
    }
};

// MigrationBackoff keeps a node from giving the same grain away again and again. That happens when
// a grain causes load that is not measured as its own, because its host then always looks busier
// than the others. It is not thread-safe.
class MigrationBackoff {
public:
    /// Returns whether this node may give away the grain with this generation at the time `now`.
    bool allows(std::uint32_t grain, Duration now) const;
    /// Records that this node gives the grain away. From the second time on, the next time must
    /// wait, and the delay grows exponentially.
    void record(std::uint32_t grain, Duration now);
    /// Forgets the grains that have not come back, or have stayed without being held back.
    void forget_settled(Duration now);

private:
    struct Departure {
        Duration time;
        Duration delay;
    };

    std::map<std::uint32_t, Departure> last_departures_; // by generation
};

// LoadMeter switches the sampling of one node's turns on and off, and keeps their history. It runs
// on the network thread.
class LoadMeter {
public:
    explicit LoadMeter(Placement& placement) : placement_(placement) {}

    /// Adds the new samples to the history. Turns are sampled only while the cluster has several
    /// members and rebalancing is not paused.
    void update();
    /// Discards the history, because the placement has changed.
    void restart();

    LoadHistory& history() { return history_; }
    NodeLoad node_load() const;
    /// Returns whether the grain is known to have enough load for the policy to migrate it.
    bool is_heavy(Address grain) const;
    /// Returns the time since the runtime started.
    Duration now() const;

private:
    void report_saturated_grains();

    Placement& placement_;
    TurnSamples samples_;
    LoadHistory history_;
    Duration updated_at_;
};

// LoadBalancer migrates grains by load and affinity. A busy node invites another one to an
// exchange, in which only the inviting node gives grains away. A node takes part in one exchange at
// a time, so that no other migration spoils the estimate of a gain. It runs on the network thread.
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

/// Returns how many grains a node that hosts `own` grains should give to each other node now.
/// `counts` has what all nodes have last reported, including the node `self`. It is pure.
std::map<NodeId, std::int64_t> plan_levelling(std::map<NodeId, std::int64_t> const& counts,
                                              NodeId self, std::int64_t own);

// Leveller evens out the number of grains on the nodes, which spreads their memory, and fills a
// node that has just joined. It runs on the network thread.
class Leveller {
public:
    Leveller(Placement& placement, LoadBalancer& balancer)
        : placement_(placement), balancer_(balancer)
    {}

    /// Levels at regular intervals, for as long as the network runs.
    void start();

private:
    void level();

    Placement& placement_;
    LoadBalancer& balancer_;
    std::uint32_t cursor_ = 0;
};

} // namespace janus::detail
