#include "store/view/view_threads.hpp"

#include <algorithm>
#include <utility>

#include "store/boot_time.hpp"

namespace janus::detail {

ViewThreads::~ViewThreads()
{
    constexpr Duration closing_grace_period = seconds(3);
    closing_deadline_ns_ = (time_since_boot() + closing_grace_period).nanoseconds();
}

void ViewThreads::submit(ViewRequest request, StoreViews::ViewUsed done)
{
    constexpr Duration schema_timeout = days(7); // in effect unlimited
    bool const changes_schema = std::holds_alternative<UpdateSchema>(request.operation);
    Lane& lane = std::holds_alternative<SelectPage>(request.operation) ? queries_ : backfill_;
    Duration const deadline =
        time_since_boot() + (changes_schema ? schema_timeout : view_request_timeout);
    {
        LockGuard const guard(lock_);
        if (lane.waiting.size() < max_waiting) {
            if (!lane.thread) {
                lane.engine = make_engine_();
                lane.thread.emplace([this, &lane] { return run_next(lane); });
            }
            lane.waiting.push_back({std::move(request), std::move(done), deadline});
            lane.thread->notify();
            return;
        }
    }
    done({.refusal = ViewResult::Refusal::overloaded});
}

bool ViewThreads::run_next(Lane& lane)
{
    std::optional<Job> job;
    {
        LockGuard const guard(lock_);
        if (lane.waiting.empty()) {
            return false;
        }
        job.emplace(std::move(lane.waiting.front()));
        lane.waiting.pop_front();
    }
    ViewEngine::TimeLeft const time_left = [this, deadline = job->deadline] {
        return std::min(deadline, nanoseconds(closing_deadline_ns_.load())) - time_since_boot();
    };
    ViewResult result;
    if (time_left() > Duration()) {
        result = lane.engine->run(job->request, time_left);
    }
    if (result.status != StoreStatus::done && time_left() <= Duration()) {
        result.refusal = ViewResult::Refusal::timed_out;
    }
    job->done(std::move(result));
    return true;
}

} // namespace janus::detail
