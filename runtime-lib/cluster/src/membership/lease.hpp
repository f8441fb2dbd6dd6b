#pragma once
// Lease records as which member, and until when, the grains of this node may reply. While it has
// lapsed, the grains hold their replies and keep everything. They are dropped only when the lease
// passes to another holder. The network thread writes it, and any thread may read it.

#include <atomic>

#include "membership/boot_time.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

class Lease {
public:
    explicit Lease(Clock& clock) : clock_(clock) {}

    // Returns the member to which this node's grains belong, or 0 if it may have no grains.
    NodeId holder() const noexcept { return holder_.load(); }
    // Reads the expiry before the holder. In the other order, `pass_to` could run in between, and
    // the old holder would be paired with the new holder's expiry.
    bool is_held_by(NodeId member) const noexcept
    {
        return clock_.boot_nanoseconds() < until_nanoseconds_.load() && holder() == member;
    }
    bool is_held() const noexcept { return is_held_by(holder()); }
    // Returns whether the lease was held without interruption. Call it on the network thread.
    bool was_held_since(BootTime start) const noexcept { return is_held() && held_since_ <= start; }

    void last_until(BootTime expiry) noexcept
    {
        if (!is_held()) {
            held_since_ = BootTime::now(clock_);
        }
        until_nanoseconds_.store(expiry.nanoseconds);
    }
    void revoke() noexcept { until_nanoseconds_.store(BootTime::never().nanoseconds); }
    void pass_to(NodeId member) noexcept
    {
        revoke();
        holder_.store(member);
    }

private:
    Clock& clock_;
    std::atomic<NodeId> holder_{0};
    std::atomic<std::int64_t> until_nanoseconds_{BootTime::never().nanoseconds};
    BootTime held_since_;
};

} // namespace janus::detail
