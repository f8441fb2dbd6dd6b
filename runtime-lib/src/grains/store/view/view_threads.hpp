#pragma once
// ViewThreads runs the view requests of a database store. Queries have one thread and one
// engine, and the backfill has another pair, because building an index can take hours. Each
// pair is created by its first request. Any thread may submit requests.

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "seams/lock.hpp"
#include "seams/work_thread.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

/// Runs view requests one at a time, and opens or borrows a connection when it needs one.
class ViewEngine {
public:
    /// Returns how long the present request may still take. The time can shrink suddenly, because
    /// the store is being closed.
    using TimeLeft = std::function<Duration()>;

    virtual ~ViewEngine() = default;
    /// Blocks until the request is complete, has failed, or has no time left. It does not throw.
    virtual ViewResult run(ViewRequest const& request, TimeLeft const& time_left) = 0;
};

class ViewThreads {
public:
    using MakeEngine = std::function<std::unique_ptr<ViewEngine>()>;
    /// At about a millisecond for each query, more would wait for longer than a second.
    static constexpr std::size_t max_waiting = 1'024;

    explicit ViewThreads(MakeEngine make_engine) : make_engine_(std::move(make_engine)) {}
    /// Gives the remaining requests a few seconds, so that even a short program creates its views.
    ~ViewThreads();

    /// Implements `StoreViews::use_view`.
    void submit(ViewRequest request, StoreViews::ViewUsed done);

private:
    struct Job {
        ViewRequest request;
        StoreViews::ViewUsed done;
        Duration deadline;
    };
    struct Lane {
        std::deque<Job> waiting;
        std::unique_ptr<ViewEngine> engine;
        std::optional<WorkThread> thread;
    };

    bool run_next(Lane& lane);

    MakeEngine const make_engine_;
    std::atomic<std::int64_t> closing_deadline_ns_{INT64_MAX};
    Lock lock_; // protects `waiting` and the creation of the threads
    Lane queries_;
    Lane backfill_;
};

} // namespace janus::detail
