#pragma once
// ProgressCheck, invariants 12 and 15: a grain that is free gets the messages that wait for it on
// any node, whether it moves or not, and its reminders, but none before its time. How long it is
// busy is up to the program, and does not count.

#include <map>
#include <set>
#include <span>

#include "membership/membership_view.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class ProgressCheck {
public:
    explicit ProgressCheck(Verdict& verdict) : verdict_(verdict) {}

    void wakes(GrainActivation const& grain);
    // Also one that is refused.
    void ends_wait_of_message(GrainActivation const& grain);
    void reminds(GrainActivation const& grain, std::int64_t due);
    // About every second, between turns.
    void check(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
               MembershipView const& membership);

private:
    using Grains = std::map<StoreKey, std::string>; // and how people write them
    using Waits = std::map<StoreKey, std::int64_t>; // since when

    Grains overdue(std::map<StoreKey, StoreRow> const& rows,
                   MembershipView const& membership) const;
    void follow(Waits& waits, Grains const& waiting, std::set<StoreKey> const& busy,
                std::int64_t limit, std::string const& complaint);

    Verdict& verdict_;
    Waits messages_;
    Waits reminders_;
};

} // namespace janus::detail
