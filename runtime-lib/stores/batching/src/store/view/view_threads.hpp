#pragma once
// ViewThreads runs the view requests of a database store. One thread runs the waiting queries in
// batches. It passes slow queries on to two other threads, so that they do not delay the rest. The
// backfill has a fourth thread, because building an index can take hours. Each thread has its own
// engine, and both are created when they are first needed. Any thread may submit requests.

#include <array>
#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>

#include "seams/lock.hpp"
#include "seams/threads.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

/// A query that takes longer than this is repeated outside the batches. A page from an index
/// normally takes a hundredth of it.
inline constexpr Duration max_time_in_batch = milliseconds(100);

/// Runs view requests, and opens or borrows a connection when it needs one. Its methods block, and
/// do not throw.
class ViewEngine {
public:
    /// Returns how long the present call may still take. The time can shrink suddenly, because
    /// the store is being closed.
    using TimeLeft = std::function<Duration()>;
    using Batch = std::span<ViewRequest const* const>;

    virtual ~ViewEngine() = default;
    /// Returns when the request is complete, has failed, or has no time left.
    virtual ViewResult run(ViewRequest const& request, TimeLeft const& time_left) = 0;
    /// Runs requests for `SelectPage`, and returns their results in order. The results end before
    /// the first query that exceeds `max_time_in_batch`, and may end before one that fails. The
    /// default implementation calls `run` for each query.
    virtual std::vector<ViewResult> run_batch(Batch queries, TimeLeft const& time_left);
};

class ViewThreads {
public:
    using MakeEngine = std::function<std::unique_ptr<ViewEngine>()>;
    /// Limits the queries by one index that wait or run. More would wait for over a second.
    static constexpr std::size_t max_waiting = 1'024;
    /// Limits the queries by one index in a batch, and so the time for which they delay others.
    static constexpr std::size_t max_batched = 16;
    /// A query with a larger limit is never part of a batch.
    static constexpr std::size_t max_batched_limit = 1'000;

    explicit ViewThreads(MakeEngine make_engine) : make_engine_(std::move(make_engine)) {}
    /// Gives the remaining requests a few seconds, so that even a short program creates its views.
    ~ViewThreads();

    /// Implements `StoreViews::use_view`.
    void submit(ViewRequest request, StoreViews::ViewUsed done);

private:
    enum class Lane : std::uint8_t { batched, slow, backfill };
    struct Job {
        ViewRequest request;
        StoreViews::ViewUsed done;
        Duration deadline;
    };
    /// Identifies requests that probably take a similar time.
    struct Kind {
        Lane usual_lane = Lane::backfill;
        std::string_view type = {};
        std::size_t index = 0;
        SelectPage::Purpose purpose = {};

        friend auto operator<=>(Kind const&, Kind const&) = default;
    };
    /// Holds the jobs of one kind, including those that run. One worker at a time serves it.
    struct Queue {
        explicit Queue(Lane usual) : usual_lane(usual), lane(usual) {}

        Lane const usual_lane;
        Lane lane;
        bool is_served = false;
        std::deque<Job> jobs;
    };
    struct Worker {
        Lane const lane;
        std::unique_ptr<ViewEngine> engine = {};
        std::optional<WorkThread> thread = {};
    };
    /// Describes one call of an engine. Element n of `requests` is in element n of `queues`.
    struct Work {
        std::vector<Queue*> queues;
        std::vector<ViewRequest const*> requests;
        Duration deadline = nanoseconds(INT64_MAX); // the earliest one
        Queue* changing_lane = nullptr; // has proved slow in a batch, or quick outside one
    };

    static Kind kind_of(ViewRequest const& request);
    bool run_next(Worker& worker);
    Work take_work(Lane lane);
    void finish(Work const& work, std::vector<ViewResult> results);
    void change_lane(Queue& queue);
    void wake(Lane lane);
    Duration time_until(Duration deadline) const;

    MakeEngine const make_engine_;
    std::atomic<std::int64_t> closing_deadline_ns_{INT64_MAX};
    Lock lock_; // protects the queues and the creation of the threads
    std::map<Kind, Queue> queues_;
    std::array<Worker, 4> workers_{{{Lane::batched}, {Lane::slow}, {Lane::slow}, {Lane::backfill}}};
};

} // namespace janus::detail
