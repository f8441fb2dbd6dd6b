#include "message/lost_messages.hpp"

#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

// The delay keeps a watcher that sends its message again at once from spinning, and merges a flood
// of losses into one signal.
constexpr Duration lost_signal_delay = milliseconds(100);

void LostMessages::report(Address receiver) noexcept
{
    if (receiver.cell == nullptr || receiver.cell->runtime->is_stopping()) {
        return;
    }
    Runtime& runtime = *receiver.cell->runtime;
    Key const key = receiver.is_grain() ? Key{nullptr, receiver.generation, 0}
                                        : Key{receiver.cell, receiver.generation, receiver.number};
    Pending* pending = nullptr;
    {
        LockGuard const guard(runtime.lost_messages.lock_);
        auto const [entry, is_new] = runtime.lost_messages.pending_.try_emplace(key);
        pending = &entry->second;
        pending->next_monitor = runtime.new_monitor();
        if (!is_new) {
            return;
        }
    }
    pending->action = &fire;
    pending->key = key;
    pending->receiver = receiver.is_grain() ? present_address(receiver) : receiver;
    auto const start = [pending, &runtime](Cell&) {
        runtime.arm(*pending, runtime.elapsed_milliseconds() + lost_signal_delay.millis());
    };
    // A timer's message can overflow a grain's mailbox under the lock of the timer wheel.
    if (receiver.is_grain()) {
        post_call(pending->receiver, make_call(start));
    } else {
        start(*receiver.cell);
    }
}

void LostMessages::fire(WheelEntry& timer) noexcept
{
    auto& pending = static_cast<Pending&>(timer);
    Runtime& runtime = *pending.receiver.cell->runtime;
    if (pending.wheel == nullptr || runtime.is_stopping()) {
        return;
    }
    auto const entry = [&] {
        LockGuard const guard(runtime.lost_messages.lock_);
        return runtime.lost_messages.pending_.extract(pending.key);
    }();
    post_signal_about(pending.receiver, Signal::Kind::lost, {}, pending.next_monitor);
}

} // namespace janus::detail
