#include "grain/completion_queue.hpp"

#include "actor/service.hpp"
#include "grain/commit_queue.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class CompletionQueue::Runner final : public Service {
public:
    Runner(Cell& cell, CompletionQueue& queue) : Service(cell), queue_(queue) {}

    std::string_view name() const noexcept override { return "commits"; }
    bool has_work() noexcept override { return queue_.has_work(); }
    Turn work() override
    {
        queue_.complete_all();
        return Turn::goes_on;
    }

private:
    CompletionQueue& queue_;
};

bool CompletionQueue::is_worthwhile() const
{
    constexpr std::int64_t many = 32;
    return runtime_.pending() >= many && runtime_.executor() == nullptr;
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
    commits.complete({StoreStatus::done});
}

void CompletionQueue::close()
{
    {
        LockGuard const guard(lock_);
        is_closed_ = true;
    }
    complete_all();
}

bool CompletionQueue::has_work()
{
    LockGuard const guard(lock_);
    return !waiting_.empty();
}

void CompletionQueue::complete_all()
{
    {
        LockGuard const guard(lock_);
        running_.swap(waiting_);
    }
    for (CommitQueue* const commits : running_) {
        commits->complete({StoreStatus::done});
    }
    running_.clear();
}

} // namespace janus::detail
