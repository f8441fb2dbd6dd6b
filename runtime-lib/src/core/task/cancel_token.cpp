#include <janus/cancel_token.hpp>

#include <atomic>
#include <utility>
#include <vector>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/values/panic.hpp>

#include "actor/cold_state.hpp"
#include "actor/crash_report.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "scheduler/this_thread.hpp"
#include "values/exception_text.hpp"

namespace janus {

namespace {

// A callback of a token. It runs in the cell that registered it, so it may use that cell's
// variables. It is skipped if that cell has ended or was restarted.
class Callback final : public detail::Call {
public:
    explicit Callback(Function<void()> function) : function_(std::move(function))
    {
        if (detail::Cell* const cell = detail::this_thread().cell) {
            owner_ = detail::address_of(*cell);
            incarnation_ = detail::cold_state_of(*cell).incarnation;
            cell->cold_state->awaits_token = true;
        }
    }

    detail::Address owner() const noexcept { return owner_; }
    void call(detail::Cell const& cell) const
    {
        if (cell.cold_state->incarnation == incarnation_) {
            function_();
        }
    }
    void call() const { function_(); }

    void run(detail::Cell& cell) override
    {
        // There is no caller to receive an exception, so log it.
        try {
            call(cell);
        } catch (Panic const& panic) {
            cell.runtime->warn("on_cancel: " + detail::own_name_for_log(cell) +
                               ": panic: " + panic.text());
        } catch (...) {
            cell.runtime->warn("on_cancel: " + detail::own_name_for_log(cell) + ": " +
                               detail::text_of_foreign_exception());
        }
    }

private:
    Function<void()> function_;
    detail::Address owner_; // empty if it was registered outside any actor
    std::uint64_t incarnation_ = 0;
};

void tell(std::shared_ptr<Callback> const& callback)
{
    detail::Address const owner = callback->owner();
    if (owner.cell == nullptr) {
        callback->call();
    } else if (detail::Cell* const cell = detail::this_thread().cell;
               cell != nullptr && detail::address_of(*cell) == owner) {
        callback->call(*cell);
    } else {
        detail::post_call(owner, callback);
    }
}

} // namespace

struct CancelToken::State {
    std::atomic<bool> cancelled{false};
    std::atomic<bool> by_parent{false};
    detail::Lock lock;
    std::vector<std::weak_ptr<State>> children;
    std::vector<std::shared_ptr<Callback>> callbacks;
    Option<Timestamp> deadline;

    bool is_late() const noexcept
    {
        detail::Cell const* const cell = detail::current().cell;
        return deadline.is_some() && cell != nullptr &&
               cell->runtime->clock().wall_nanoseconds() / 1'000 >= deadline->micros();
    }
};

CancelToken::CancelToken() : state_(std::make_shared<State>()) {}

CancelToken::CancelToken(std::shared_ptr<State> state) : state_(std::move(state)) {}

CancelToken CancelToken::child() const
{
    return made_child(state_->deadline);
}

CancelToken CancelToken::child_until(Timestamp deadline) const
{
    bool const earlier = state_->deadline.is_some() && *state_->deadline < deadline;
    return made_child(earlier ? state_->deadline : Option<Timestamp>(deadline));
}

Option<Timestamp> CancelToken::deadline() const
{
    return state_->deadline;
}

CancelToken CancelToken::made_child(Option<Timestamp> deadline) const
{
    CancelToken made;
    made.state_->deadline = deadline;
    bool late = false;
    {
        detail::LockGuard guard(state_->lock);
        late = state_->cancelled.load(std::memory_order_relaxed);
        if (!late) {
            std::erase_if(state_->children, [](auto const& child) { return child.expired(); });
            state_->children.push_back(made.state_);
        }
    }
    if (late) {
        cancel(*made.state_, true);
    }
    return made;
}

void CancelToken::cancel(State& state, bool by_parent)
{
    // Tokens can nest to any depth, so the descendants are visited without recursion.
    std::vector<std::weak_ptr<State>> pending;
    auto const cancel_one = [&pending](State& one, bool is_descendant) {
        std::vector<std::shared_ptr<Callback>> callbacks;
        {
            detail::LockGuard guard(one.lock);
            if (one.cancelled.load(std::memory_order_relaxed)) {
                return;
            }
            one.by_parent.store(is_descendant, std::memory_order_relaxed);
            one.cancelled.store(true, std::memory_order_release);
            pending.insert(pending.end(), one.children.rbegin(), one.children.rend());
            one.children.clear();
            callbacks.swap(one.callbacks);
        }
        for (std::shared_ptr<Callback> const& callback : callbacks) {
            tell(callback);
        }
    };
    cancel_one(state, by_parent);
    while (!pending.empty()) {
        std::shared_ptr<State> const descendant = pending.back().lock();
        pending.pop_back();
        if (descendant) {
            cancel_one(*descendant, true);
        }
    }
}

void CancelToken::cancel() const
{
    cancel(*state_, false);
}

bool CancelToken::is_cancelled() const noexcept
{
    return state_->cancelled.load(std::memory_order_acquire) || state_->is_late();
}

Result<void, CancellationError> CancelToken::check() const
{
    if (is_cancelled() && state_->by_parent.load(std::memory_order_relaxed)) {
        return CancellationError{CancellationError::ParentCancelled{}};
    }
    if (state_->is_late() && !state_->cancelled.load(std::memory_order_relaxed)) {
        return CancellationError{CancellationError::Timeout{}};
    }
    detail::Cell const* const cell = detail::current().cell;
    if (is_cancelled() || (cell != nullptr && detail::must_cancel(*cell))) {
        return CancellationError{CancellationError::Cancelled{}};
    }
    return Unit{};
}

void CancelToken::on_cancel(Function<void()> function) const
{
    auto const callback = std::make_shared<Callback>(std::move(function));
    {
        detail::LockGuard guard(state_->lock);
        if (!is_cancelled()) {
            state_->callbacks.push_back(callback);
            return;
        }
    }
    tell(callback);
}

} // namespace janus
