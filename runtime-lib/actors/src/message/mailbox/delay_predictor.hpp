#pragma once
// DelayPredictor estimates how long a new item will wait in a first-in, first-out queue, and
// decides whether an ask can afford that wait. Mailboxes, the store and links all use it; see
// docs/internals/overload.md. It is not thread-safe.
//
// The queue's owner measures in rounds. A round begins with some items in the queue, and ends when
// those have left it, so the clock is read once for many items.

#include <cstdint>
#include <optional>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Returns whether a caller waits for a reply to the message.
inline bool is_ask(Envelope const& envelope) noexcept
{
    return envelope.slot != 0 && request_slot(envelope.slot)->operations->is_request;
}

/// Returns the time until the request's deadline, limited to the range from zero to one day. Like
/// every `now` in this file, `now` is the time since the runtime started.
Duration time_left(ReplySlot const& request, Duration now) noexcept;

class DelayPredictor {
public:
    /// Measurements and refusals that are older than this are forgotten.
    static constexpr Duration memory = seconds(1);
    /// Measurements are kept this long after a refusal, because overload may come in bursts.
    static constexpr Duration memory_after_refusal = seconds(3);
    /// A prediction is at most this many times `slow_time`. A short queue says little about a long
    /// one, because batches get cheaper and a single stall may not recur.
    static constexpr std::int64_t max_extrapolation = 4;
    /// A shorter delay is not overload, so it refuses no ask.
    static constexpr Duration min_refused_delay = milliseconds(10);

    /// Begins a round, and abandons the one in progress.
    void begin_round(Duration now) noexcept;
    /// Ends the round, in which `items` have left the queue.
    void end_round(std::uint64_t items, Duration now) noexcept;
    /// Forgets the measurements because the queue has run empty, unless it has refused lately.
    void on_drained(Duration now) noexcept;
    bool is_in_round() const noexcept { return round_began_.has_value(); }

    /// Returns the recent time for `items`, or zero if no round has ended lately.
    Duration time_for(std::uint64_t items) const noexcept;
    /// Returns how long the queue is known to have been slow, which is the time of the last round
    /// and the current one.
    Duration slow_time(Duration now) const noexcept;
    /// Returns the delay behind `items`. It is at least the age of the current round, and at least
    /// `waited`, which is how long the oldest item has waited if the owner knows that.
    Duration predict(std::uint64_t items, Duration now, Duration waited = {}) const noexcept;
    /// Returns the delay behind `items` if at least `gone` have left in the current round.
    Duration predict_from_progress(std::uint64_t items, std::uint64_t gone,
                                   Duration now) const noexcept;
    /// Returns whether an ask may enter the queue, and remembers a refusal. For a second after a
    /// refusal, the delay must fit into half of the time, which leaves a margin for errors. That
    /// does not apply to an ask with more than twice the time of the refused one.
    bool admit(Duration delay, Duration time_left, Duration now) noexcept;

private:
    struct Refusal {
        Duration at;
        Duration time_left;
    };

    Duration round_age(Duration now) const noexcept;
    bool has_refused_within(Duration time, Duration now) const noexcept;

    std::optional<Duration> round_began_;
    Duration last_round_ended_;
    Duration recent_round_time_; // of the last round, but at least half of its former value
    // These two are decaying sums over the rounds.
    double recent_nanoseconds_ = 0;
    double recent_items_ = 0;
    std::optional<Refusal> last_refusal_; // an ask with much less time does not replace it
};

} // namespace janus::detail
