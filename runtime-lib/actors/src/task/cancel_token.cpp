// Cancellation tokens, and the contexts that carry a token together with capabilities.

#include <algorithm>
#include <atomic>
#include <list>
#include <utility>

#include <janus/cancel_token.hpp>
#include <janus/context.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/values/panic.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "scheduler/this_thread.hpp"
#include "values/error_text.hpp"

namespace janus {

// -- tokens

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
            std::shared_ptr<void const>& token = cell->cold_state->incarnation_token;
            if (!token) {
                token = std::make_shared<char>();
            }
            owner_token_ = token;
        }
    }

    bool has_lost_owner() const noexcept
    {
        return owner_.cell != nullptr && owner_token_.expired();
    }

    // Calls the function now if this is its cell's turn, and otherwise in that cell's next turn.
    static void tell(std::shared_ptr<Callback> const& self)
    {
        if (self->owner_.cell == nullptr) {
            self->function_();
        } else if (detail::Cell* const cell = detail::this_thread().cell;
                   cell != nullptr && detail::address_of(*cell) == self->owner_) {
            self->call(*cell);
        } else {
            detail::post_call(self->owner_, self);
        }
    }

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
    void call(detail::Cell const& cell) const
    {
        if (cell.cold_state->incarnation == incarnation_) {
            function_();
        }
    }

    Function<void()> function_;
    detail::Address owner_; // empty if it was registered outside any actor
    std::uint64_t incarnation_ = 0;
    std::weak_ptr<void const> owner_token_; // expires after that incarnation has ended
};

} // namespace

// The tokens that can still be cancelled form trees. No token owns another, because a long chain of
// dropped tokens would then stay in memory. Instead, a token that is dropped leaves its children
// and its callbacks to its parent.
struct CancelToken::State {
    using Callbacks = std::list<std::shared_ptr<Callback>>;

    std::atomic<bool> cancelled{false};
    std::atomic<bool> by_parent{false};
    std::shared_ptr<detail::Lock> lock; // belongs to the whole tree, and protects the members below
    State* parent = nullptr;
    std::list<State*>::iterator place; // in the children of `parent`
    std::list<State*> children;
    Callbacks callbacks;
    std::size_t next_pruning = 0; // the number of callbacks at which `prune` looks at them again
    Option<Timestamp> deadline;

    // The callbacks that remain here are destroyed without the lock, because they may hold tokens.
    ~State()
    {
        if (!lock) {
            return;
        }
        detail::LockGuard guard(*lock);
        for (State* const child : children) {
            child->parent = parent;
        }
        if (parent != nullptr) {
            parent->children.splice(place, children);
            parent->children.erase(place);
            parent->callbacks.splice(parent->callbacks.end(), callbacks);
            parent->prune(callbacks);
        }
    }

    // Moves the callbacks whose actor or task has ended to `ended`, in amortised constant time.
    void prune(Callbacks& ended)
    {
        if (callbacks.size() < next_pruning) {
            return;
        }
        for (auto next = callbacks.begin(); next != callbacks.end();) {
            auto const one = next++;
            if ((*one)->has_lost_owner()) {
                ended.splice(ended.end(), callbacks, one);
            }
        }
        next_pruning = 2 * callbacks.size();
    }

    bool is_late() const noexcept
    {
        detail::Cell const* const cell = detail::current().cell;
        return deadline.is_some() && cell != nullptr &&
               cell->runtime->clock().wall_nanoseconds() / 1'000 >= deadline->micros();
    }
};

CancelToken::CancelToken() : state_(std::make_shared<State>())
{
    state_->lock = std::make_shared<detail::Lock>();
}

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
    auto const made = std::make_shared<State>();
    made->deadline = deadline;
    made->lock = state_->lock;
    detail::LockGuard guard(*state_->lock);
    if (state_->cancelled.load(std::memory_order_relaxed)) {
        made->by_parent.store(true, std::memory_order_relaxed);
        made->cancelled.store(true, std::memory_order_release);
    } else {
        made->place = state_->children.insert(state_->children.end(), made.get());
        made->parent = state_.get();
    }
    return CancelToken(made);
}

void CancelToken::cancel() const
{
    State::Callbacks callbacks;
    {
        detail::LockGuard guard(*state_->lock);
        if (state_->cancelled.load(std::memory_order_relaxed)) {
            return;
        }
        // Tokens can nest to any depth, so the descendants are visited without recursion.
        std::list<State*> pending{state_.get()};
        if (state_->parent != nullptr) {
            state_->parent->children.erase(state_->place);
        }
        while (!pending.empty()) {
            State& one = *pending.front();
            pending.pop_front();
            one.parent = nullptr;
            one.by_parent.store(&one != state_.get(), std::memory_order_relaxed);
            one.cancelled.store(true, std::memory_order_release);
            pending.splice(pending.begin(), one.children);
            callbacks.splice(callbacks.end(), one.callbacks);
        }
    }
    for (std::shared_ptr<Callback> const& callback : callbacks) {
        Callback::tell(callback);
    }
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
        detail::LockGuard guard(*state_->lock);
        if (!is_cancelled()) {
            state_->callbacks.push_back(callback);
            return;
        }
    }
    Callback::tell(callback);
}

// -- contexts

struct Context::State {
    bool everything = true;
    List<String> capabilities; // ignored if `everything` is set
    CancelToken token;

    bool has(String const& capability) const
    {
        return everything || capabilities.contains(capability);
    }
};

Context::Context() : state_(std::make_shared<State const>()) {}

Context::Context(std::shared_ptr<State const> state) : state_(std::move(state)) {}

bool Context::has(List<String> const& capabilities) const
{
    return std::all_of(capabilities.begin(), capabilities.end(),
                       [&](String const& one) { return state_->has(one); });
}

Context Context::only(List<String> const& capabilities) const
{
    List<String> kept = capabilities.filter([&](String const& one) { return state_->has(one); });
    return Context(std::make_shared<State const>(
        State{/*everything=*/false, std::move(kept), state_->token.child()}));
}

Context Context::with_deadline(Timestamp deadline) const
{
    return Context(std::make_shared<State const>(
        State{state_->everything, state_->capabilities, state_->token.child_until(deadline)}));
}

Context Context::with_timeout(std::int64_t milliseconds) const
{
    return with_timeout(clamped_milliseconds(milliseconds));
}

Context Context::with_timeout(Duration timeout) const
{
    std::int64_t const now = detail::current_cell().runtime->clock().wall_nanoseconds() / 1'000;
    return with_deadline(Timestamp::from_microseconds(now) + timeout);
}

Context Context::with_cancel(CancelToken token) const
{
    Option<Timestamp> const limit = deadline();
    CancelToken limited = limit.is_some() ? token.child_until(*limit) : token.child();
    return Context(std::make_shared<State const>(
        State{state_->everything, state_->capabilities, std::move(limited)}));
}

Option<Timestamp> Context::deadline() const
{
    return state_->token.deadline();
}

CancelToken Context::token() const
{
    return state_->token;
}

void Context::cancel() const
{
    state_->token.cancel();
}

} // namespace janus
