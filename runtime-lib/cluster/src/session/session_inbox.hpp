#pragma once
// SessionInbox takes work from any thread to the SessionService, and keeps its order. It starts the
// service on first use, so a program without sessions has none. It outlives the service.

#include <atomic>
#include <functional>
#include <vector>

#include "placement/placement.hpp"

namespace janus::detail {

class SessionService;

class SessionInbox {
public:
    using Work = std::function<void(SessionService&)>;

    explicit SessionInbox(Placement& placement) : placement_(placement) {}

    /// Runs `work` in the service's turn. The work is dropped if the service has been destroyed.
    void post(Work work);
    /// Returns null before the first `post`, and after the service has been destroyed.
    SessionService* service();

    // -- for the service
    bool has_work() const noexcept { return has_work_.load(); }
    void swap_with(std::vector<Work>& empty);
    void close();

    // -- what the service shares with other threads
    /// When a member was last declared dead or this node joined, since the runtime started.
    std::atomic<Duration> last_eviction{};
    /// False while this node has a copy that another member should take before this node leaves.
    std::atomic<bool> may_leave{true};

private:
    Placement& placement_;
    Lock lock_;
    SessionService* service_ = nullptr;
    bool is_closed_ = false;
    std::vector<Work> waiting_;
    std::atomic<bool> has_work_{false};
};

} // namespace janus::detail
