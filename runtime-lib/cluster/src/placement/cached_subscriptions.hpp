#pragma once
// CachedSubscriptions ends the unused subscriptions to a draining node with two frames for each
// member, and without giving any grain a cell. It is thread-safe.

#include "peer/frames.hpp"
#include "placement/placement.hpp"

namespace janus::detail {

struct RevokeCachedFrame {
    static constexpr FrameKind kind = FrameKind::revoke_cached;

    template <class Archive> void serialize(Archive&, unsigned) {}
};

// Stands for one `release` for each subscription.
struct ReleaseCachedFrame {
    List<std::uint64_t> subscriptions;
    JANUS_FRAME(release_cached, subscriptions)
};

class CachedSubscriptions {
public:
    /// Registers the handlers of both frames.
    explicit CachedSubscriptions(Placement& placement);

    /// Asks every other member for the subscriptions to this node's grains that it only caches.
    void revoke();
    /// Returns true once all members have replied.
    bool are_released() const { return awaited_replies_ <= 0; }

private:
    void on_revoke(Peer& host);
    void on_release(NodeId subscriber, std::vector<std::uint64_t> numbers);

    Placement& placement_;
    std::atomic<int> awaited_replies_{0};
};

} // namespace janus::detail
