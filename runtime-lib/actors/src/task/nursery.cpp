#include <janus/nursery.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "message/runtime.hpp"
#include "task/task_group.hpp"

namespace janus {

namespace {

// Cancels a group when a context is cancelled or expires, for as long as this object exists.
class Watch {
public:
    Watch(std::shared_ptr<detail::TaskGroup> const& group, Context const& context)
        : parent_(group->parent()), token_(context.token().child())
    {
        auto const cancel = [watched = std::weak_ptr(group)] {
            if (auto const alive = watched.lock()) {
                alive->cancel();
            }
        };
        if (Option<Timestamp> const deadline = token_.deadline(); deadline.is_some()) {
            Timestamp const now = Timestamp::from_microseconds(
                group->parent().runtime->clock().wall_nanoseconds() / 1'000);
            Duration const left = std::clamp(*deadline, now, now + detail::max_timer_delay) - now;
            alarm_.emplace(spawn_task([left, cancel]() -> Task<> {
                auto sleeping = sleep(left);
                co_await sleeping;
                cancel();
            }));
        }
        token_.on_cancel(Function<void()>([cancel, is_open = is_open_] {
            if (*is_open) {
                cancel();
            }
        }));
    }
    Watch(Watch const&) = delete;
    Watch& operator=(Watch const&) = delete;
    ~Watch()
    {
        if (alarm_) {
            alarm_->cancel();
        }
        // A token that is merely dropped leaves its callback to the context, which may live on.
        if (detail::current().cell == &parent_) {
            *is_open_ = false;
            token_.cancel();
        }
    }

private:
    detail::Cell const& parent_;
    std::shared_ptr<bool> const is_open_ = std::make_shared<bool>(true);
    CancelToken token_;
    std::optional<SpawnedTask<>> alarm_;
};

std::shared_ptr<detail::TaskGroup> open_group(std::int64_t limit)
{
    detail::Cell& cell = detail::current_cell();
    auto group = std::make_shared<detail::TaskGroup>(cell, detail::TaskGroup::Kind::nursery, limit);
    detail::ColdState& cold_state = detail::cold_state_of(cell);
    group->outer = cold_state.scopes;
    cold_state.scopes = group.get();
    return group;
}

} // namespace

Nursery open_nursery(std::int64_t limit)
{
    return Nursery(open_group(limit));
}

Nursery open_nursery(std::int64_t limit, Context const& context)
{
    std::shared_ptr<detail::TaskGroup> group = open_group(limit);
    group->watch = std::make_shared<Watch>(group, context);
    return Nursery(std::move(group));
}

void Nursery::cancel() const noexcept
{
    group_->cancel();
}

bool Nursery::is_cancelled() const noexcept
{
    return group_->is_cancelled();
}

Closing::Closing(std::shared_ptr<detail::TaskGroup> group, BlockExit& exit)
    : Waiter{.ready = &Closing::is_ready, .joins = true}, group_(std::move(group)), exit_(exit)
{}

bool Closing::await_ready() noexcept
{
    if (exit_.is_early()) {
        group_->cancel();
    }
    return group_->is_empty();
}

void Closing::await_suspend(std::coroutine_handle<> caller) noexcept
{
    detail::suspend(group_->parent(), caller, *this);
}

NurseryOutcome Closing::await_resume()
{
    return group_->close(exit_);
}

bool Closing::is_ready(Waiter const& waiter) noexcept
{
    detail::TaskGroup& group = *static_cast<Closing const&>(waiter).group_;
    // If the block's own task is cancelled, pass that on, but still wait for every task.
    if (!group.is_cancelled() && detail::must_cancel(group.parent())) {
        group.cancel();
    }
    return group.is_empty();
}

NurseryOutcome::NurseryOutcome(bool cancelled, std::exception_ptr failure)
    : failure_(std::move(failure))
{
    if (failure_ != nullptr) {
        try {
            std::rethrow_exception(failure_);
        } catch (EscapedError const& escaped) {
            where_ = escaped.where();
        } catch (...) {
            panicked_ = true; // a panic carries its own location
        }
        error_ = detail::describe_failure(failure_).error;
        result_.value = NurseryResult::child_failed{error_};
    } else if (cancelled) {
        result_.value = NurseryResult::cancelled{};
    }
}

} // namespace janus
