#pragma once
// Ownership is what a node must remember for as long as it owns a grain's row. It is the only part
// of a route that a hibernating grain keeps. While it exists, the grain is listed in HostedGrains.

#include "placement/route_context.hpp"
#include <algorithm>

namespace janus::detail {

/// Subscriptions that one node has released together.
struct ReleasedSubscriptions {
    NodeId node;
    std::vector<std::uint64_t> numbers; ///< In ascending order.
};

class Ownership final : public HibernatingRoute, public Pooled {
public:
    struct Subscriber {
        ExchangeId subscription;
        bool is_watching = false;
        bool is_revoked = false;
    };

    /// `row` must name this node as its owner.
    Ownership(RouteContext const& context, StoreRow const& row)
        : owner(row.owner), epoch(row.epoch), revision(row.revision),
          generation_(address_of(context.cell()).generation), type_(context.grain.type()),
          hosted_(context.placement.hosted)
    {
        JANUS_ASSERT(owner == context.self);
        hosted_.add(generation_, type_);
    }
    ~Ownership() override { hosted_.remove(generation_, type_); }
    Ownership(Ownership const&) = delete;
    Ownership& operator=(Ownership const&) = delete;

    void remove(ReleasedSubscriptions const& released)
    {
        std::erase_if(subscribers, [&](Subscriber const& subscriber) {
            return subscriber.subscription.node == released.node &&
                   std::ranges::binary_search(released.numbers, subscriber.subscription.number);
        });
    }

    NodeId const owner; // this node's member id when it took the row
    std::uint64_t epoch;
    std::vector<Subscriber> subscribers;
    Option<ExitReason> recent_end; // see Hosting::recent_end
    Duration rebalanced_from;      // rebalancing leaves the grain alone before this time
    Duration retain_until;         // holds RouteContext::retain_until while the grain hibernates
    std::uint32_t revision;        // the highest revision that the row can have

private:
    std::uint32_t const generation_;
    GrainType const& type_;
    HostedGrains& hosted_;
};

} // namespace janus::detail
