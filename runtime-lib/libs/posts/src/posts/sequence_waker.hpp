#pragma once
// SequenceWaker wakes a sender, and tells it which of its PostSequences can continue. The cost of a
// receipt therefore does not depend on the number of receivers. A sequence is identified by its
// receiver. Only the sender's turns call the methods.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include <janus/detail/message/timer.hpp>
#include <janus/grain_ref.hpp>

#include "commit/grain_context.hpp"

namespace janus::detail {

class SequenceWaker {
public:
    /// Makes a sequence ready after some time, unless the alarm is destroyed before.
    class Alarm {
    public:
        /// `waker` and `receiver` must outlive the alarm.
        Alarm(SequenceWaker& waker, GrainId const& receiver, Duration time);
        Alarm(Alarm const&) = delete;
        Alarm& operator=(Alarm const&) = delete;
        ~Alarm();

        bool has_ended() const { return entry_ == waker_.alarms_.end(); }

    private:
        friend SequenceWaker;

        SequenceWaker& waker_;
        GrainId const& receiver_;
        std::multimap<Duration, Alarm*>::iterator entry_;
    };

    /// `grain` must outlive the waker.
    explicit SequenceWaker(GrainContext const& grain) : grain_(grain) {}

    /// Returns the listener for one request, which must be notified exactly once, on any thread.
    /// It then deletes itself, and it may outlive the waker.
    ReplyListener* make_listener(GrainId const& receiver);
    /// Returns a function for a Completion. Any thread may call it, and it may outlive the waker.
    std::function<void()> make_notifier(GrainId const& receiver);
    /// Appends the receivers of the sequences that have become ready since the last call. Some of
    /// those sequences may have ended.
    void take_ready(std::vector<GrainId>& receivers);
    /// Stops the timer, which otherwise stays armed for later alarms. No alarm may exist.
    void stop_timer();

private:
    struct Event;
    struct EventStack;

    std::shared_ptr<EventStack> const& events();
    void arm_timer(Duration due);

    GrainContext const& grain_;
    std::shared_ptr<EventStack> events_; // null until the first request
    std::multimap<Duration, Alarm*> alarms_;
    std::optional<Timer> timer_; // is due no later than the first alarm
};

} // namespace janus::detail
