#include "commit/completion_queue.hpp"

#include "actor/service.hpp"
#include "commit/commit_queue.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class CompletionQueue::Runner final : public Service {
public:
    Runner(Cell& cell, CompletionQueue& queue) : Service(cell), queue_(queue) {}

    std::string_view name() const noexcept override { return "commits"; }
    bool has_work() noexcept override { return queue_.has_work(); }
    Turn work() override
    {
        queue_.swap_with(running_);
        complete(running_);
        current().worker->push_back(cell()); // the grains that were just woken run first
        return Turn::over;
    }

private:
    CompletionQueue& queue_;
    std::vector<CommitQueue*> running_; // swapped with the queue's vector to reuse memory
};

bool CompletionQueue::is_worthwhile() const
{
    return runtime_.awaits_many() && runtime_.executor() == nullptr;
}

void CompletionQueue::add(CommitQueue& commits)
{
    if (LockGuard const guard(lock_); !is_closed_) {
        waiting_.push_back(&commits);
        if (runner_ == nullptr) {
            runner_ = &start_service<Runner>(runtime_, *this).cell();
        } else if (waiting_.size() == 1) {
            wake(*runner_);
        }
        return;
    }
    commits.complete();
}

void CompletionQueue::close()
{
    std::vector<CommitQueue*> left;
    {
        LockGuard const guard(lock_);
        is_closed_ = true;
        left.swap(waiting_);
    }
    complete(left);
}

bool CompletionQueue::has_work()
{
    LockGuard const guard(lock_);
    return !waiting_.empty();
}

void CompletionQueue::swap_with(std::vector<CommitQueue*>& empty)
{
    LockGuard const guard(lock_);
    waiting_.swap(empty);
}

void CompletionQueue::complete(std::vector<CommitQueue*>& all)
{
    for (CommitQueue* const commits : all) {
        commits->complete();
    }
    all.clear();
}

} // namespace janus::detail
