#pragma once
// ExternalRequests holds a node's pending ExternalRequest objects. One thread ends them at their
// deadlines. The timer wheel cannot do that, because a request may end while the wheel is locked,
// and could then not disarm its timer. Another thread runs their deferred callbacks, which may wait
// for a request to time out. Each thread starts on first use.

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <janus/detail/message/external_request.hpp>

#include "scheduler/timer_wheel.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

class ExternalRequests {
public:
    explicit ExternalRequests(Runtime& runtime) : runtime_(runtime) {}

    /// Returns false if the node has stopped.
    bool try_add(std::shared_ptr<ExternalRequest> const& request);
    /// Runs or queues the callback of a request that has just ended, and forgets the request.
    void finish(ExternalRequest& request) noexcept;
    /// Aborts with a message on the thread of the callbacks, for which `close` would wait.
    void refuse_stop_from_callback() const noexcept;
    /// Cancels the pending requests, refuses further ones, and waits for all callbacks.
    void close();
    /// Returns true for the first call after `close`.
    bool note_late_send() noexcept { return is_closed_ && !has_late_send_.test_and_set(); }

private:
    void end_until(std::int64_t deadline, ExternalRequest::State outcome);
    bool serve_timeouts();
    bool run_callbacks();

    Runtime& runtime_;
    Lock lock_;
    // The key begins with the deadline.
    std::map<std::pair<std::int64_t, ExternalRequest*>, std::shared_ptr<ExternalRequest>> pending_;
    std::vector<std::shared_ptr<ExternalRequest>> ended_; // their callbacks have yet to run
    std::int64_t next_check_ = TimerWheel::never;         // when to look for timeouts
    std::atomic<bool> is_closed_{false};
    std::atomic_flag has_late_send_;
    EventCount wakes_; // for `timeout_thread_`
    std::optional<WorkThread> callback_thread_;
    std::optional<WorkThread> timeout_thread_;
};

} // namespace janus::detail
