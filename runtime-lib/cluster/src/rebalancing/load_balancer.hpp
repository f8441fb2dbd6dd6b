#pragma once
// Migrates grains between running nodes, to even out their load and their number of grains.
// docs/internals/rebalancing.md describes how.

#include <cstdint>
#include <map>
#include <memory>

#include <janus/values/time_values.hpp>

#include "peer/frames.hpp"
#include "placement/placement.hpp"

namespace janus::detail {

/// The frame of an *exchange*, in which a busy node (the source) learns the load of another node
/// (the target), and may then give it grains.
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

/// MigrationBackoff keeps a node from giving the same grain away again and again. That happens when
/// a grain causes load that is not measured as its own, because its host then always looks busier
/// than the others. It is not thread-safe.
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

/// Returns how many grains a node that hosts `own` grains should give to each other node now.
/// `counts` has what all nodes have last reported, including the node `self`. It is pure.
std::map<NodeId, std::int64_t> plan_levelling(std::map<NodeId, std::int64_t> const& counts,
                                              NodeId self, std::int64_t own);

class LoadBalancer;

/// Rebalances on behalf of one member, on the network thread.
class Rebalancer {
public:
    /// Registers a frame handler, so the node must not be listening yet.
    explicit Rebalancer(Placement& placement);
    ~Rebalancer();
    /// Measures and rebalances for as long as the network runs.
    void start();

private:
    std::unique_ptr<LoadBalancer> const balancer_;
};

} // namespace janus::detail
