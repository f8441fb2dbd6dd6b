#pragma once
// GroupCheck verifies that all members of a group receive its messages in one order, and that a
// member receives a contiguous part of one home's sequence between two gaps.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class GroupCheck {
public:
    explicit GroupCheck(Verdict& verdict) : verdict_(verdict) {}

    // These three are described in SimulationObserver.
    std::uint64_t home_forwards(Runtime const& node, std::string_view group);
    void member_starts(Runtime const& node, std::uint64_t member);
    void member_receives(Runtime const& node, std::uint64_t member, std::uint64_t stamp);
    // Forgets a node that has ended, because a later node may get its address.
    void forget(Runtime const& node);

private:
    struct Position {
        std::uint64_t stamp = 0; // of the member's last message
        bool may_skip = true;    // the member has joined or received `Gap` since that message
    };

    Verdict& verdict_;
    // For each stamp, the previous stamp of the same home. Stamps rise with time and begin at 1.
    std::vector<std::uint64_t> previous_{0};
    std::map<std::pair<Runtime const*, std::string>, std::uint64_t> last_stamps_;
    std::map<std::pair<Runtime const*, std::uint64_t>, Position> members_;
};

} // namespace janus::detail
