// Runs a function on the blocking pool while its caller waits. A grain first waits for its commits.

#include <janus/detail/task/spawn_blocking.hpp>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"
#include "seams/blocking_pool.hpp"
#include "seams/buffered_output.hpp"
#include "seams/lock.hpp"
#include "task/until.hpp"

namespace janus::detail {

// Tells the pool thread which cell to wake, if the actor is still waiting.
struct BlockingJob::Rendezvous {
    Lock lock;
    Cell* cell = nullptr;
};

BlockingJob::BlockingJob() : rendezvous_(std::make_unique<Rendezvous>()) {}

BlockingJob::~BlockingJob() = default;

void BlockingJob::start(std::shared_ptr<BlockingJob> const& self)
{
    run_on_blocking_pool([self] {
        // The work may read what the program has written, or wait for the response to a prompt.
        flush_files.load()();
        flush_stdout_unless_stalled();
        self->run();
    });
}

void BlockingJob::finish() noexcept
{
    LockGuard const guard(rendezvous_->lock);
    finished_.store(true, std::memory_order_release);
    if (rendezvous_->cell != nullptr) {
        wake(*rendezvous_->cell);
    }
}

void BlockingJob::wait_in(Cell& cell) noexcept
{
    LockGuard const guard(rendezvous_->lock);
    rendezvous_->cell = &cell;
}

void BlockingJob::leave() noexcept
{
    LockGuard const guard(rendezvous_->lock);
    rendezvous_->cell = nullptr;
}

bool BlockingWait::await_suspend(std::coroutine_handle<> caller)
{
    Cell& cell = current_cell();
    if (cell.runtime->executor() != nullptr) {
        job_->run();
        if (job_->is_finished()) {
            return false;
        }
    }
    job_->wait_in(cell);
    mark_earlier_commits(cell);
    suspend(cell, caller, *this);
    poll_job(*this);
    return true;
}

bool BlockingWait::poll_job(Waiter const& waiter) noexcept
{
    auto const& self = static_cast<BlockingWait const&>(waiter);
    if (!self.has_started_) {
        EarlierCommits const commits = state_of_earlier_commits(current_cell());
        if (commits != EarlierCommits::stored) {
            return commits == EarlierCommits::failed; // `await_resume` then throws Cancelled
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
