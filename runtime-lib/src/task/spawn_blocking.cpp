#include <janus/detail/task/spawn_blocking.hpp>

#include <janus/detail/actor/activation.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "actor/extras.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "seams/side_threads.hpp"

namespace janus::detail {

// The side thread and the actor agree here on who is still there.
struct BlockingJob::Meeting {
    Lock lock;
    Cell* cell = nullptr;
};

BlockingJob::BlockingJob() : meeting_(std::make_unique<Meeting>()) {}

BlockingJob::~BlockingJob() = default;

void BlockingJob::start(std::shared_ptr<BlockingJob> const& self)
{
    run_on_side_thread([self] { self->run(); });
}

void BlockingJob::finish() noexcept
{
    LockGuard const guard(meeting_->lock);
    finished_.store(true, std::memory_order_release);
    if (meeting_->cell != nullptr) {
        wake(*meeting_->cell);
    }
}

void BlockingJob::wait_in(Cell& cell) noexcept
{
    LockGuard const guard(meeting_->lock);
    meeting_->cell = &cell;
}

void BlockingJob::leave() noexcept
{
    LockGuard const guard(meeting_->lock);
    meeting_->cell = nullptr;
}

bool BlockingWait::await_suspend(std::coroutine_handle<> caller)
{
    Cell& cell = current_cell();
    if (cell.runtime->executor() != nullptr) {
        job_->run();
        return false;
    }
    job_->wait_in(cell);
    suspend(cell, caller, *this);
    is_ready(*this);
    return true;
}

// Files and other machines must not learn what a grain's earlier turns may yet fail to store.
bool BlockingWait::is_ready(Waiter const& waiter) noexcept
{
    auto const& self = static_cast<BlockingWait const&>(waiter);
    if (!self.has_started_) {
        Extras const* const extras = current_cell().extras;
        if (extras != nullptr && extras->grain != nullptr && extras->grain->has_unstored_turns()) {
            return false;
        }
        self.has_started_ = true;
        try {
            self.job_->start(self.job_);
        } catch (...) {
            self.failure_ = std::current_exception();
        }
    }
    return self.failure_ || self.job_->is_finished();
}

void BlockingWait::await_resume() const
{
    if (failure_) {
        std::rethrow_exception(failure_);
    }
    if (!job_->is_finished()) {
        throw Cancelled();
    }
}

} // namespace janus::detail
