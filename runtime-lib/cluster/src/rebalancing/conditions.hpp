#pragma once
// The conditions under which a node rebalances. Any thread may call these functions.

#include "placement/placement.hpp"

namespace janus::detail {

/// Returns whether this node serves, reaches the store, and has not been told to pause rebalancing.
bool may_rebalance(Placement& placement);

/// Returns whether a member drains or two members have different revisions of a grain type. Loads
/// that are measured then say little about the time after the upgrade.
bool is_being_upgraded(MembershipView const& membership);

} // namespace janus::detail
