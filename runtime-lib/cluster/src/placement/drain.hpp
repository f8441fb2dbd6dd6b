#pragma once
// How a node gets rid of its grains before it leaves the cluster.

#include <deque>

#include "peer/frames.hpp"
#include "placement/placement.hpp"
#include "task/polled_task.hpp"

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

class IdleUnloading;

// Drain unloads or migrates all grains of a node that is about to leave the cluster, and waits for
// the replies that must still pass through it. It runs on the network thread.
class Drain {
public:
    explicit Drain(Placement& placement);
    ~Drain();
    Drain(Drain const&) = delete;
    Drain& operator=(Drain const&) = delete;

    /// Starts the drain. `Placement::is_draining` must be set.
    void start();
    /// Returns whether the node can leave without failing a call. The result can change back,
    /// because a node that has not yet seen the drain may still place a grain here. Any thread may
    /// call it.
    bool is_complete() const noexcept { return is_complete_; }

private:
    PolledTask<> run();
    void poll_repeatedly();
    std::size_t free_migrations() const;
    void request_migrations(std::vector<Address> const& grains);
    bool has_grains_to_migrate() const;
    bool has_work() const;

    Placement& placement_;
    std::unique_ptr<IdleUnloading> const unloading_;
    std::uint32_t cursor_ = 0;
    std::uint64_t polls_ = 0;
    std::atomic<bool> is_complete_{false};
    PolledTask<> task_;
};

} // namespace janus::detail
