// Each kind of request has a queue, which belongs to one lane. A worker takes jobs from the queues
// of its lane, and moves a queue to another lane if its queries prove slow or quick.

#include "store/view/view_threads.hpp"

#include <algorithm>
#include <utility>

#include "store/store_engine.hpp"

namespace janus::detail {

namespace {

bool has_failed(ViewResult const& result)
{
    return result.status != StoreStatus::done && result.refusal == ViewResult::Refusal::none;
}

} // namespace

std::vector<ViewResult> ViewEngine::run_batch(Batch queries, TimeLeft const& time_left)
{
    std::vector<ViewResult> results;
    for (ViewRequest const* const query : queries) {
        Duration const deadline = time_since_boot() + max_time_in_batch;
        ViewResult result =
            run(*query, [&] { return std::min(time_left(), deadline - time_since_boot()); });
        if (has_failed(result)) {
            break;
        }
        results.push_back(std::move(result));
    }
    return results;
}

// The workers stop in order, because the first one may still pass jobs on to the next two.
ViewThreads::~ViewThreads()
{
    constexpr Duration closing_grace_period = seconds(3);
    {
        LockGuard const guard(lock_);
        closing_deadline_ns_ = (time_since_boot() + closing_grace_period).nanoseconds();
    }
    for (Worker& worker : workers_) {
        if (worker.thread) {
            worker.thread->stop();
        }
    }
}

ViewThreads::Kind ViewThreads::kind_of(ViewRequest const& request)
{
    auto const* const page = std::get_if<SelectPage>(&request.operation);
    if (page == nullptr) {
        return {};
    }
    return {page->limit <= max_batched_limit ? Lane::batched : Lane::slow, request.view.type,
            page->index, page->purpose};
}

void ViewThreads::submit(ViewRequest request, StoreViews::ViewUsed done)
{
    constexpr Duration schema_timeout = days(7); // in effect unlimited
    Duration const deadline =
        time_since_boot() + (request.changes_schema() ? schema_timeout : view_request_timeout);
    Kind const kind = kind_of(request);
    {
        LockGuard const guard(lock_);
        Queue& queue = queues_.try_emplace(kind, kind.usual_lane).first->second;
        if (queue.jobs.size() < max_waiting) {
            queue.jobs.push_back({std::move(request), std::move(done), deadline});
            wake(queue.lane);
            return;
        }
    }
    done({.refusal = ViewResult::Refusal::overloaded});
}

// The caller holds the lock.
void ViewThreads::wake(Lane lane)
{
    for (Worker& worker : workers_) {
        if (worker.lane != lane) {
            continue;
        }
        if (!worker.thread) {
            worker.engine = make_engine_();
            worker.thread.emplace([this, &worker] { return run_next(worker); });
        }
        worker.thread->notify();
    }
}

// Returns the time that is left for a job, which is shorter while the store closes.
Duration ViewThreads::time_until(Duration deadline) const
{
    return std::min(deadline, nanoseconds(closing_deadline_ns_.load())) - time_since_boot();
}

// A batch has the first jobs of every queue. Any other worker takes the oldest job of its lane.
ViewThreads::Work ViewThreads::take_work(Lane lane)
{
    LockGuard const guard(lock_);
    Work work;
    for (auto& [kind, queue] : queues_) {
        if (queue.lane != lane || queue.is_served || queue.jobs.empty()) {
            continue;
        }
        Duration const deadline = queue.jobs.front().deadline;
        if (lane == Lane::batched) {
            for (std::size_t i = 0; i < std::min(queue.jobs.size(), max_batched); ++i) {
                work.queues.push_back(&queue);
                work.requests.push_back(&queue.jobs[i].request);
            }
        } else if (deadline < work.deadline) {
            work.queues = {&queue};
            work.requests = {&queue.jobs.front().request};
        }
        work.deadline = std::min(work.deadline, deadline);
    }
    for (Queue* const queue : work.queues) {
        queue->is_served = true;
    }
    return work;
}

bool ViewThreads::run_next(Worker& worker)
{
    Work work = take_work(worker.lane);
    if (work.requests.empty()) {
        return false;
    }
    ViewEngine::TimeLeft const time_left = [&] { return time_until(work.deadline); };
    bool const has_time = time_left() > Duration();
    std::vector<ViewResult> results;
    if (has_time && worker.lane == Lane::batched) {
        results = worker.engine->run_batch(work.requests, time_left);
        // The earliest deadline has ended the batch, and the younger queries still have time.
        while (!results.empty() && has_failed(results.back()) && time_left() <= Duration()) {
            results.pop_back();
        }
        if (results.size() < work.requests.size()) {
            work.changing_lane = work.queues[results.size()];
        }
    } else if (has_time) {
        Duration const start = time_since_boot();
        results.push_back(worker.engine->run(*work.requests[0], time_left));
        if (!has_failed(results[0]) && time_since_boot() - start < max_time_in_batch) {
            work.changing_lane = work.queues[0];
        }
    }
    finish(work, std::move(results));
    return true;
}

// The caller holds the lock. While the store closes, the worker for batches may have stopped.
void ViewThreads::change_lane(Queue& queue)
{
    if (queue.lane == Lane::batched) {
        queue.lane = Lane::slow;
    } else if (closing_deadline_ns_ == INT64_MAX) {
        queue.lane = queue.usual_lane;
    }
    wake(queue.lane);
}

// Completes the jobs that have a result or no time left. The others stay in their queues.
void ViewThreads::finish(Work const& work, std::vector<ViewResult> results)
{
    std::vector<std::pair<StoreViews::ViewUsed, ViewResult>> completed;
    {
        LockGuard const guard(lock_);
        for (std::size_t i = 0; i < work.queues.size(); ++i) {
            Queue& queue = *work.queues[i];
            ViewResult result = i < results.size() ? std::move(results[i]) : ViewResult();
            if (result.status != StoreStatus::done &&
                time_until(queue.jobs.front().deadline) <= Duration()) {
                result.refusal = ViewResult::Refusal::timed_out;
            }
            if (i < results.size() || result.refusal == ViewResult::Refusal::timed_out) {
                completed.emplace_back(std::move(queue.jobs.front().done), std::move(result));
                queue.jobs.pop_front();
            }
            queue.is_served = false;
        }
        if (work.changing_lane != nullptr) {
            change_lane(*work.changing_lane);
        }
    }
    for (auto& [done, result] : completed) {
        done(std::move(result));
    }
}

} // namespace janus::detail
