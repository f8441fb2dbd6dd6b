#pragma once
// StoreCheck verifies the invariants that the simulated store can see: a single chain of writes,
// rightful claims, and forward-only membership.

#include <functional>
#include <map>

#include "sim/database/model_server.hpp"

namespace janus::detail {

class StoreCheck {
public:
    /// `violated` must outlive the check.
    explicit StoreCheck(std::function<void(std::string)> const& violated) : violated_(violated) {}

    /// Call it when a write may be acknowledged to its writer.
    void on_write(ModelServer const& server, StoreWrite const& write, NodeId writer,
                  Replication replication);
    void on_claim(ModelServer const& server, StoreClaim const& claim, NodeId claimant) const;
    void on_removal(StoreKey const& key, StoreRow const& row);
    void on_view_replaced(MembershipView const& before, MembershipView const& after) const;

private:
    struct LastWrite {
        std::uint64_t etag = 0;
        std::uint64_t epoch = 0;
        std::uint64_t timeline = 0;
    };

    std::function<void(std::string)> const& violated_;
    std::map<StoreKey, LastWrite> last_writes_; // not rolled back by a failover
    std::map<NodeId, std::uint64_t> timelines_; // on which each member has first written
};

} // namespace janus::detail
