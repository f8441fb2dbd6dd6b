// Messages that are sent after a delay. Those of an actor to itself end with its incarnation.

#include <atomic>
#include <memory>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/mailbox.hpp>
#include <janus/registry.hpp>
#include <janus/spawn.hpp>

#include <fmt/format.h>

#include "actor/activation.hpp"
#include "actor/cold_state.hpp"
#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "values/assertion.hpp"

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
            drop_silently(envelope_, AskError{AskError::NoReply{}});
        }
    }

    void start(Cell& sender, Duration time) { arm(*this, sender, due_after(sender, time)); }
    // Makes the message also wait for the commit of the sender's turn. Call it before `start`.
    void hold_back(EffectBuffer& effects)
    {
        share();
        awaited_events_.store(2, std::memory_order_relaxed);
        auto const finish = [this] {
            count_event();
            release();
        };
        effects.hold_sending(*new AfterCommit(finish, [this, finish] {
            abandon(*this);
            finish();
        }));
    }
    // A grain's message to itself waits for no commit, because its handler may be waiting for it.
    void withdraw_if_dropped(EffectBuffer& effects)
    {
        share();
        effects.hold_reply(*new AfterCommit([this] { release(); },
                                            [this] {
                                                abandon(*this);
                                                release();
                                            }));
    }

    void share() noexcept { owners.fetch_add(1, std::memory_order_relaxed); }
    void release() noexcept { drop_owner(*this); }
    void cancel() noexcept
    {
        abandon(*this);
        disarm(*this);
        release_if_armed();
    }
    // Makes the envelope the owner instead of the timer wheel, and returns the envelope. Returns
    // null if the message has been cancelled.
    Envelope* attach_to_envelope() noexcept
    {
        if (!armed_.exchange(false, std::memory_order_acq_rel)) {
            return nullptr;
        }
        envelope_->slot = reinterpret_cast<std::uintptr_t>(static_cast<ReplySlot*>(this));
        return std::exchange(envelope_, nullptr);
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
        self.count_event();
    }

    // Sends the message after the last event for which it waits. This object may then be gone.
    void count_event() noexcept
    {
        if (awaited_events_.fetch_sub(1, std::memory_order_acq_rel) != 1) {
            return;
        }
        if (is_abandoned()) {
            release_if_armed();
        } else if (Envelope* const envelope = attach_to_envelope()) {
            post(to_, envelope);
        }
    }

    void release_if_armed() noexcept
    {
        if (armed_.exchange(false, std::memory_order_acq_rel)) {
            release();
        }
    }

    static constexpr ReplyOperations own_operations{nullptr, &destroy, /*is_request=*/false};

    Address to_;
    Envelope* envelope_;
    std::atomic<bool> armed_{true};
    std::atomic<std::uint8_t> awaited_events_{1}; // the timer, and perhaps a commit
};

namespace {

// An incarnation's handle to a delayed message that the actor sent to itself.
class OwnTimer final : public IncarnationResource {
public:
    explicit OwnTimer(DelayedSend& sending) : sending_(sending) { sending_.share(); }
    ~OwnTimer() override { sending_.release(); }

    void end(ExitReason const&) noexcept override { sending_.cancel(); }
    bool has_ended() const noexcept override { return sending_.is_over(); }

private:
    DelayedSend& sending_;
};

void add_resource(Cell& cell, std::unique_ptr<IncarnationResource> resource)
{
    if (comes_back(cell)) {
        cell.cold_state->resources.add(std::move(resource));
    }
}

void bind_to_incarnation(DelayedSend& sending, Address to)
{
    if (to.cell != &current_cell()) { // the sender is one of the actor's tasks
        post_resource(to, std::make_unique<OwnTimer>(sending));
    } else {
        add_resource(*to.cell, std::make_unique<OwnTimer>(sending));
    }
}

} // namespace

void post_resource(Address actor, std::unique_ptr<IncarnationResource> resource)
{
    post_call(actor, make_call([resource = std::move(resource)](Cell& cell) mutable {
                  // The incarnation may have ended while the call was on its way.
                  if (cell.body == nullptr) {
                      resource->end(ExitReason{});
                  } else {
                      add_resource(cell, std::move(resource));
                  }
              }));
}

void bind_message_to_incarnation(Cell& cell, Envelope& envelope)
{
    JANUS_ASSERT(envelope.slot == 0);
    auto* const sending = new DelayedSend(address_of(cell), &envelope);
    add_resource(cell, std::make_unique<OwnTimer>(*sending));
    sending->attach_to_envelope();
    sending->release();
}

DelayedSend* send_later(Duration time, Address to, Envelope* envelope)
{
    auto* const sending = new DelayedSend(to, envelope);
    note_outgoing(*envelope);
    add_to_history(
        current_cell(), [&] { return fmt::format("sets a timer of {} ms", time.millis()); },
        envelope);
    EffectBuffer* const effects = current().effects;
    AtomicEffects* const atomic = effects != nullptr ? effects->atomic : nullptr;
    if (to == own_address()) {
        bind_to_incarnation(*sending, to);
        if (atomic != nullptr) {
            sending->withdraw_if_dropped(atomic->at_end);
        } else if (effects != nullptr && effects->task != nullptr) {
            sending->withdraw_if_dropped(*effects);
        }
    } else if (effects != nullptr) {
        sending->hold_back(atomic != nullptr ? atomic->at_commit : *effects);
    }
    sending->start(current_cell(), time);
    return sending;
}

void cancel_delayed(DelayedSend* sending) noexcept
{
    EffectBuffer* const effects = current().effects;
    // An atomic turn may still be undone, so its cancellation is deferred with its other effects.
    if (effects == nullptr || effects->atomic == nullptr) {
        return sending->cancel();
    }
    sending->share();
    auto const cancel = [sending] {
        sending->cancel();
        sending->release();
    };
    effects->atomic->at_wait.hold_reply(
        *new AfterCommit(cancel, [sending] { sending->release(); }));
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
