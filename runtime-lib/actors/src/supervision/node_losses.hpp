#pragma once
// NodeLosses groups the exits that the loss of one node causes, so that a supervisor counts them as
// one failure. It goes by time and not by node, because an exit that comes through a link or a
// failed ask does not say which node was lost.

#include <cstdint>

#include <janus/values/exit_reason.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

/// The time within which all members learn of an eviction, and report the exits that it causes.
inline constexpr Duration node_loss_spread = seconds(2);

/// Returns whether an actor ended because it ran on a lost node, was linked to an actor there, or
/// did not catch the failure of an ask to that node.
inline bool is_caused_by_node_loss(ExitReason const& reason)
{
    return reason == node_lost() || reason == ExitReason{ExitReason::error{String("NodeLost")}};
}

class NodeLosses {
public:
    /// Returns the number of losses so far.
    std::uint64_t count() const noexcept { return count_; }

    /// Records that a lost node has ended a child, which was started when `count` returned
    /// `count_at_start`. Returns false if the exit belongs to the previous loss. That is never so
    /// for a child that was started after that loss, so a crash loop still reaches the limit.
    bool record_exit(std::uint64_t count_at_start, Duration now)
    {
        if (count_at_start < count_ && now - last_loss_at_ <= node_loss_spread) {
            return false;
        }
        ++count_;
        last_loss_at_ = now;
        return true;
    }

private:
    std::uint64_t count_ = 0;
    Duration last_loss_at_;
};

} // namespace janus::detail
