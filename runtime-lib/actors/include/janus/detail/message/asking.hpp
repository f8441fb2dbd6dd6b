#pragma once
// Asking<T> is a pending request, which belongs to the actor that asked. Awaiting it yields the
// reply, AskError::Timeout if the deadline passes first, or Cancelled if the caller is cancelled.
// Destroying it before the reply arrives abandons the request; see `abandon`.

#include <coroutine>
#include <cstdint>
#include <type_traits>
#include <utility>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/reply.hpp>
#include <janus/result.hpp>

namespace janus {

namespace detail {

// Returns the deadline of a request that this cell makes now. It is the earlier of `timeout` from
// now and the deadline of the request that the cell is handling, unless that has its reply.
std::int64_t request_deadline(Cell const& cell, Duration timeout) noexcept;

/// Tries to leave the timer of an ask unarmed, because most asks get their reply long before a
/// distant deadline. Returns true if the worker will instead wake the waiting cell within a few
/// milliseconds. Call it on the turn of that cell, just before the cell parks.
bool defer_timer(ReplySlot const& slot, std::int64_t deadline) noexcept;

// Deadlines are in milliseconds since the cell's system started.
bool has_passed(Cell const& cell, std::int64_t deadline) noexcept;

// Creates the slot for a request that `waiter` makes now.
template <class T> ReplySlotOf<T>* open_slot(Cell& waiter, Duration timeout)
{
    auto* slot = new ReplySlotOf<T>;
    wait_with(*slot, waiter);
    slot->deadline = request_deadline(waiter, timeout);
    slot->has_distant_deadline = waiter.request == 0 && timeout >= default_ask_timeout;
    return slot;
}

} // namespace detail

namespace detail {

// Owns the waiting end of a request from a thread that runs no actor.
template <class T> struct SlotOwner {
    ReplySlotOf<T>* slot = new ReplySlotOf<T>;

    SlotOwner() = default;
    SlotOwner(SlotOwner const&) = delete;
    SlotOwner& operator=(SlotOwner const&) = delete;
    ~SlotOwner() { drop_owner(*slot); }

    Result<T> take()
    {
        if (slot->has_reply()) {
            return std::move(*slot->result);
        }
        return AskError{AskError::Timeout{}};
    }
};

} // namespace detail

/// The awaitable that `ActorRef::ask` and `Reply::wait` return. It yields a `Result<T>`.
template <class T> class [[nodiscard]] Asking : detail::Waiter {
public:
    /// Takes over the waiting end. With `is_request`, this is the only wait for the reply.
    /// Otherwise the slot belongs to a `Reply`, which may be waited for again.
    Asking(detail::ReplySlotOf<T>* slot, std::int64_t deadline, bool is_request)
        : Waiter{.ready = &Asking::poll_reply,
                 .cancellable = true,
                 .asks = true,
                 .waits_for = detail::WaitsFor::others},
          slot_(slot), deadline_(deadline), is_request_(is_request)
    {}
    Asking(Asking const&) = delete;
    Asking& operator=(Asking const&) = delete;
    ~Asking()
    {
        give_up();
        detail::drop_owner(*slot_);
    }

    bool await_ready() const noexcept { return slot_->has_reply(); }
    void await_suspend(std::coroutine_handle<> caller) noexcept
    {
        detail::suspend(*slot_->waiter, caller, *this);
    }
    Result<T> await_resume()
    {
        detail::disarm(timer_);
        if (slot_->has_reply()) {
            if constexpr (std::is_copy_constructible_v<Result<T>>) {
                if (!is_request_) {
                    return *slot_->result; // copied, because the `Reply` may be waited for again
                }
            }
            return std::move(*slot_->result);
        }
        give_up();
        if (timer_.fired.load(std::memory_order_acquire) ||
            detail::has_passed(*slot_->waiter, deadline_)) {
            return AskError{AskError::Timeout{}};
        }
        return AskError{AskError::Cancelled{}};
    }

private:
    static bool poll_reply(Waiter const& waiter) noexcept
    {
        auto const& self = static_cast<Asking const&>(waiter);
        if (self.slot_->has_reply() || self.timer_.fired.load(std::memory_order_acquire)) {
            return true;
        }
        self.ensure_wake_up();
        return false;
    }

    void give_up() noexcept
    {
        if (is_request_ && !slot_->has_reply()) [[unlikely]] {
            is_request_ = false;
            detail::abandon(*slot_);
        }
    }

    // The cell is about to park, so something must wake it by the deadline. Deferring the timer to
    // the worker covers only one wake-up.
    void ensure_wake_up() const noexcept
    {
        if (timer_state_ == TimerState::unset && detail::defer_timer(*slot_, deadline_)) {
            timer_state_ = TimerState::deferred;
        } else if (timer_state_ != TimerState::armed) {
            timer_state_ = TimerState::armed;
            detail::arm(timer_, *slot_->waiter, deadline_);
        }
    }

    enum class TimerState : std::uint8_t { unset, deferred, armed };

    detail::ReplySlotOf<T>* slot_;
    std::int64_t deadline_;
    bool is_request_;
    // These are mutable because `poll_reply` sets the timer.
    mutable TimerState timer_state_ = TimerState::unset;
    mutable detail::Timer timer_;
};

template <class T> Reply<T> Reply<T>::create()
{
    Reply reply;
    auto* slot = new Slot;
    // Any code may get a copy of this reply, so no error can promise that nothing has happened.
    slot->maybe_executed.store(true, std::memory_order_relaxed);
    slot->waiter = &detail::current_cell();
    slot->waiter_generation = slot->waiter->generation.load(std::memory_order_relaxed);
    reply.bits_ =
        reinterpret_cast<std::uintptr_t>(static_cast<detail::ReplySlot*>(slot)) | waiting_end;
    return reply;
}

template <class T> Asking<T> Reply<T>::wait(Duration timeout) const
{
    if (!has_slot() || slot()->waiter != &detail::current_cell()) [[unlikely]] {
        panic("P005", "only the creator of a `Reply` can wait for it");
    }
    Slot& target = static_cast<Slot&>(*slot());
    target.owners.fetch_add(1, std::memory_order_relaxed);
    return Asking<T>(&target, detail::request_deadline(*target.waiter, timeout),
                     /*is_request=*/false);
}

} // namespace janus
