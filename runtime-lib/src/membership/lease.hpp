#pragma once
// Lease records as which member, and until when, the grains of this node may reply. The network
// thread writes it, and any thread may read it.

#include <atomic>

#include <janus/seams.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

class Lease {
public:
    explicit Lease(Clock& clock) : clock_(clock) {}

    NodeId holder() const noexcept { return holder_.load(); }
    // Reads the expiry before the holder. In the other order, `pass_to` could run in between, and
    // the old holder would be paired with the new holder's expiry.
    bool is_held_by(NodeId member) const noexcept
    {
        return clock_.boot_nanoseconds() / 1'000'000 < until_.load() && holder() == member;
    }
    bool is_held() const noexcept { return is_held_by(holder()); }

    void last_until(std::int64_t milliseconds) noexcept { until_.store(milliseconds); }
    void revoke() noexcept { until_.store(INT64_MIN); }
    void pass_to(NodeId member) noexcept
    {
        revoke();
        holder_.store(member);
    }

private:
    Clock& clock_;
    std::atomic<NodeId> holder_{0};
    std::atomic<std::int64_t> until_{INT64_MIN};
};

} // namespace janus::detail
