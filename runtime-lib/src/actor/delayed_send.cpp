#include <janus/registry.hpp>

#include <atomic>
#include <memory>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/mailbox.hpp>
#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "message/dead_letter.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

// A scheduled message. Its handles own it, together with first the timer wheel and then the
// envelope. The envelope carries it as its reply slot, so that a mailbox drops a cancelled message
// in the same way as an abandoned request.
class DelayedSend : public ReplySlot, private Timer {
public:
    DelayedSend(Address to, Envelope* envelope)
        : ReplySlot(own_operations), to_(to), envelope_(envelope)
    {
        action = &DelayedSend::fire;
        deadline = TimerWheel::never;
        state.store(answered, std::memory_order_relaxed);
        owners.store(2, std::memory_order_relaxed);
    }
    ~DelayedSend()
    {
        if (envelope_ != nullptr) {
            drop_silently(envelope_, AskError{AskError::Cancelled{}});
        }
    }

    void start(Cell& sender, Duration time) { arm(*this, sender, due_after(sender, time)); }
    void share() noexcept { owners.fetch_add(1, std::memory_order_relaxed); }
    void release() noexcept { drop_owner(*this); }
    void cancel() noexcept
    {
        abandon(*this);
        disarm(*this);
        if (armed_.exchange(false, std::memory_order_acq_rel)) {
            release();
        }
    }
    SuspendedTimer suspend() noexcept
    {
        disarm(*this);
        SuspendedTimer timer{nullptr, due};
        if (armed_.exchange(false, std::memory_order_acq_rel)) {
            timer.envelope.reset(std::exchange(envelope_, nullptr));
            release();
        }
        return timer;
    }
    // Returns the name of the message's case. Call it before `start`.
    std::string_view message() const
    {
        return envelope_->operations->case_name(envelope_->payload());
    }
    // Returns whether the caller is the only remaining owner.
    bool is_over() const noexcept { return owners.load(std::memory_order_acquire) == 1; }

private:
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<DelayedSend*>(slot); }

    // Runs under the wheel's lock after the timer was unlinked, so it must not call into a wheel.
    static void fire(WheelEntry& timer) noexcept
    {
        auto& self = static_cast<DelayedSend&>(timer);
        self.cell = nullptr; // keeps the destructor from disarming the timer
        if (self.armed_.exchange(false, std::memory_order_acq_rel)) {
            Envelope* const envelope = std::exchange(self.envelope_, nullptr);
            envelope->slot = reinterpret_cast<std::uintptr_t>(static_cast<ReplySlot*>(&self));
            post(self.to_, envelope);
        }
    }

    static constexpr ReplyOperations own_operations{nullptr, &destroy, false};

    Address to_;
    Envelope* envelope_;
    std::atomic<bool> armed_{true};
};

namespace {

// An incarnation's handle to a delayed message that the actor sent to itself.
class OwnDelayedSend final : public OwnTimer {
public:
    explicit OwnDelayedSend(DelayedSend& sending) : sending_(sending)
    {
        sending_.share();
        message = sending_.message();
    }
    ~OwnDelayedSend() override { sending_.release(); }

    void cancel() noexcept override { sending_.cancel(); }
    bool is_over() const noexcept override { return sending_.is_over(); }
    SuspendedTimer suspend() noexcept override { return sending_.suspend(); }

private:
    DelayedSend& sending_;
};

void remember(Cell& cell, std::unique_ptr<OwnTimer> timer)
{
    if (comes_back(cell)) {
        cell.cold_state->timers.add(std::move(timer));
    }
}

// Registers a task's delayed message with the task's actor, in that actor's turn.
class Remember final : public Call {
public:
    explicit Remember(DelayedSend& sending) : timer_(std::make_unique<OwnDelayedSend>(sending)) {}
    void run(Cell& cell) override { remember(cell, std::move(timer_)); }

private:
    std::unique_ptr<OwnTimer> timer_;
};

void bind_to_incarnation(DelayedSend& sending, Address to)
{
    if (to != own_address()) {
        return;
    }
    if (to.cell != &current_cell()) {
        post_call(to, std::make_shared<Remember>(sending));
    } else {
        remember(*to.cell, std::make_unique<OwnDelayedSend>(sending));
    }
}

} // namespace

DelayedSend* send_later(Duration time, Address to, Envelope* envelope)
{
    auto* const sending = new DelayedSend(to, envelope);
    bind_to_incarnation(*sending, to);
    sending->start(current_cell(), time);
    return sending;
}

void resume_timer(Address actor, SuspendedTimer timer)
{
    auto resume = make_call([timer = std::move(timer)](Cell& cell) mutable {
        Duration const left =
            milliseconds(std::max<std::int64_t>(timer.due - now_milliseconds(cell), 0));
        auto* const sending = new DelayedSend(address_of(cell), timer.envelope.release());
        auto own = std::make_unique<OwnDelayedSend>(*sending);
        own->was_resumed = true;
        remember(cell, std::move(own));
        sending->start(cell, left);
        sending->release();
    });
    post_call(actor, std::move(resume));
}

void cancel_delayed(DelayedSend* sending) noexcept
{
    sending->cancel();
}

void share_delayed(DelayedSend* sending) noexcept
{
    sending->share();
}

void release_delayed(DelayedSend* sending) noexcept
{
    sending->release();
}

} // namespace janus::detail
