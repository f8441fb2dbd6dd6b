#include "posts/sequence_waker.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

struct SequenceWaker::Event final : ReplyListener, Pooled {
    Event(std::shared_ptr<EventStack> to, GrainId const& about)
        : stack(std::move(to)), receiver(about)
    {}
    void answered() noexcept override;

    std::shared_ptr<EventStack> stack; // null once the stack owns the event
    GrainId receiver;
    Event* next = nullptr;
};

struct SequenceWaker::EventStack {
    explicit EventStack(Cell& woken) : cell(woken) {}
    ~EventStack()
    {
        for (Event* event = top.load(std::memory_order_acquire); event != nullptr;) {
            delete std::exchange(event, event->next);
        }
    }

    Cell& cell;
    std::atomic<Event*> top{nullptr};
};

void SequenceWaker::Event::answered() noexcept
{
    std::shared_ptr<EventStack> const to = std::move(stack);
    while (!to->top.compare_exchange_weak(next, this, std::memory_order_release,
                                          std::memory_order_relaxed)) {
    }
    wake(to->cell);
}

// The time is rounded up, because part of the current millisecond has passed.
SequenceWaker::Alarm::Alarm(SequenceWaker& waker, GrainId const& receiver, Duration time)
    : waker_(waker), receiver_(receiver),
      entry_(waker.alarms_.emplace_hint(
          waker.alarms_.end(), milliseconds(waker.grain_.now().millis() + time.millis() + 1), this))
{
    if (!waker.timer_ || entry_->first.millis() < waker.timer_->due) {
        waker.arm_timer(entry_->first);
    }
}

SequenceWaker::Alarm::~Alarm()
{
    if (!has_ended()) {
        waker_.alarms_.erase(entry_);
    }
}

std::shared_ptr<SequenceWaker::EventStack> const& SequenceWaker::events()
{
    if (!events_) {
        events_ = std::make_shared<EventStack>(grain_.cell());
    }
    return events_;
}

ReplyListener* SequenceWaker::make_listener(GrainId const& receiver)
{
    return new Event(events(), receiver);
}

std::function<void()> SequenceWaker::make_notifier(GrainId const& receiver)
{
    return [stack = events(), receiver] { (new Event(stack, receiver))->answered(); };
}

void SequenceWaker::take_ready(std::vector<GrainId>& receivers)
{
    if (events_ && events_->top.load(std::memory_order_relaxed) != nullptr) {
        for (Event* event = events_->top.exchange(nullptr, std::memory_order_acquire);
             event != nullptr;) {
            receivers.push_back(std::move(event->receiver));
            delete std::exchange(event, event->next);
        }
    }
    if (!timer_ || !timer_->fired.load(std::memory_order_acquire)) {
        return;
    }
    Duration const now = std::max(grain_.now(), milliseconds(timer_->due));
    timer_.reset();
    for (; !alarms_.empty() && alarms_.begin()->first <= now; alarms_.erase(alarms_.begin())) {
        Alarm& alarm = *alarms_.begin()->second;
        alarm.entry_ = alarms_.end();
        receivers.push_back(alarm.receiver_);
    }
    if (!alarms_.empty()) {
        arm_timer(alarms_.begin()->first);
    }
}

void SequenceWaker::arm_timer(Duration due)
{
    arm(timer_.emplace(), grain_.cell(), due.millis());
}

void SequenceWaker::stop_timer()
{
    JANUS_ASSERT(alarms_.empty());
    timer_.reset();
}

} // namespace janus::detail
