#pragma once
// ProgressCheck verifies that a grain that is not busy receives the messages that
// wait for it on any node, even while it migrates, and receives its reminders, but never early.
// Time that the grain spends in its handlers depends on the program and does not count. A fault of
// a shard excuses only the grains of that shard.

#include <map>
#include <set>
#include <span>

#include "membership/membership_view.hpp"
#include "sim/checks/verdict.hpp"
#include "sim/database/model_shards.hpp"

namespace janus::detail {

class ProgressCheck {
public:
    explicit ProgressCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation const& grain);
    // It is also called for a message that is refused.
    void ends_wait_of_message(GrainActivation const& grain);
    void reminds(GrainActivation const& grain, std::int64_t due);
    // Call it about once a second, between turns.
    void check(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
               MembershipView const& membership, ModelShards const& shards);

private:
    using Grains = std::map<StoreKey, std::string>; // with their display names
    using Waits = std::map<StoreKey, std::int64_t>; // when each wait began

    Grains overdue(std::map<StoreKey, StoreRow> const& rows,
                   MembershipView const& membership) const;
    void follow(Waits& waits, Grains const& waiting, std::set<StoreKey> const& busy,
                std::int64_t limit, std::string const& complaint);

    Verdict& verdict_;
    Waits messages_;
    Waits reminders_;
};

} // namespace janus::detail
