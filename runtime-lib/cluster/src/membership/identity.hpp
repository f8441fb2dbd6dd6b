#pragma once
// Identity says as which member this node takes part in the cluster. A node gets a new member id
// each time it joins.

#include <algorithm>
#include <vector>

#include "membership/membership_view.hpp"

namespace janus::detail {

class Identity {
public:
    // The id, status and grace period of `its_description` are ignored. With `has_numbered_name`,
    // the first free number is appended to the name.
    Identity(Member its_description, bool has_numbered_name)
        : description(std::move(its_description)), numbers_its_name(has_numbered_name)
    {}

    NodeId id() const noexcept { return id_; }
    // Returns whether this node was that member before it took a new id.
    bool has_been(NodeId member) const { return std::ranges::count(former_ids_, member) != 0; }
    // Returns whether the member had this node's socket, which proves that the member is gone.
    bool has_replaced(Member const& member) const
    {
        return !member.socket.is_empty() && member.socket == description.socket;
    }

    void renew(NodeId id)
    {
        if (former_ids_.size() == max_former_ids) {
            former_ids_.erase(former_ids_.begin());
        }
        former_ids_.push_back(std::exchange(id_, id));
    }

    Member const description;
    bool const numbers_its_name;

private:
    // A failover may restore several former ids. Any older one is removed for silence.
    static constexpr std::size_t max_former_ids = 8;

    NodeId id_ = 0;
    std::vector<NodeId> former_ids_;
};

} // namespace janus::detail
