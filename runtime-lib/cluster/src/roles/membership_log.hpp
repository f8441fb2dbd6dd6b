#pragma once
// MembershipLog reports the changes of the membership in the log and the metrics. It also keeps the
// node's name and the reason why it cannot join, which any thread may read.

#include "membership/membership_listener.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class MembershipLog final : public MembershipListener {
public:
    // Routine changes, such as a node that joins, are logged at `routine_level`.
    MembershipLog(Runtime& runtime, LogLevel routine_level)
        : runtime_(runtime), routine_level_(routine_level)
    {}

    // Returns the name under which this node was last listed, or an empty string.
    String own_name();
    // Returns the reason and the hint with which this node was last refused, or an empty string.
    std::string refusal();

    void on_view_changed(ViewChange const& change) override;
    void on_join_refused(std::string const& why) override;

private:
    void announce(Member const& member, ViewChange const& change);

    Runtime& runtime_;
    LogLevel const routine_level_;
    Lock lock_;
    String own_name_;
    std::string refusal_;
};

} // namespace janus::detail
