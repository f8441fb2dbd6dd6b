#pragma once
// Admission control decides whether a mailbox accepts a request. It refuses an ask that would miss
// its deadline, limits the requests of each public caller, and marks the messages that it has
// already accepted. See docs/internals/overload.md.

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/mailbox_level.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/values/time_values.hpp>

#include "message/call_chain.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

// -- the prediction of delays

/// Returns whether a caller waits for a reply to the message.
inline bool is_ask(Envelope const& envelope) noexcept
{
    return envelope.slot != 0 && request_slot(envelope.slot)->operations->is_request;
}

/// Returns the time until the request's deadline, limited to the range from zero to one day. Like
/// every `now` in this file, `now` is the time since the runtime started.
Duration time_left(ReplySlot const& request, Duration now) noexcept;

// DelayPredictor estimates how long a new item will wait in a first-in, first-out queue, and
// decides whether an ask can afford that wait. Mailboxes, the store and links all use it; see
// docs/internals/overload.md. It is not thread-safe.
//
// The queue's owner measures in rounds. A round begins with some items in the queue, and ends when
// those have left it, so the clock is read once for many items.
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
    /// Returns the delay of an item with `items` ahead of it. It is at least the age of the current
    /// round, and at least `waited`, which is how long the oldest item has waited if the owner
    /// knows that.
    Duration predict(std::uint64_t items, Duration now, Duration waited = {}) const noexcept;
    /// Works like `predict`, but extrapolates from the `gone` items that have left the queue in the
    /// current round.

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

// -- the report of refusals

// OverloadReport counts the asks that fail with `Overloaded`, and logs the first of each period of
// overload. Any thread may use it.
class OverloadReport {
public:
    enum class Queue : std::uint8_t { mailbox, store, link };

    explicit OverloadReport(Runtime& runtime) : runtime_(runtime) {}

    /// Counts a refusal. If it is the first for this queue and `subject` in a minute, logs that
    /// "asks to `receiver()` fail, because `reason()`". The subject is an actor's type or a node.
    void add(Queue queue, std::string_view subject, std::function<std::string()> const& receiver,
             std::function<std::string()> const& reason);

    /// Returns a reason such as "they would wait 700 ms `where`, and the caller has 900 ms left".
    static std::string delay_text(std::string_view where, Duration delay, Duration time_left);

private:
    Runtime& runtime_;
    Lock lock_;
    std::map<std::pair<Queue, std::string>, Duration> last_refusals_;
};

// -- exposed requests
// The calls and polls that `http.api` makes for its callers wait in a grain's mailbox before anyone
// has authorised them. They therefore count against a limit for each caller, and not against the
// limits of the mailbox, so that they neither keep out nor evict another party's message. Any
// thread may call these functions.

/// Counts those requests. The runtime has such an object in its slots only if the program exposes a
/// grain. A grain is identified by its generation.
class ExposedRequests {
public:
    virtual bool includes(Envelope const& message) const noexcept = 0;
    /// Counts an exposed request until its envelope is destroyed. Returns false instead if its
    /// caller has reached the limit.
    virtual bool try_count(Address grain, Envelope& request) = 0;
    /// Returns the level of the exposed requests that are counted for the grain.
    virtual Level level_in(std::uint32_t generation) noexcept = 0;
    /// Returns how many of the waiting requests would come after this ask if the callers took
    /// turns. An ask of the program counts as the only request of its caller.
    virtual std::uint32_t count_beyond_share(std::uint32_t generation, Envelope& ask) noexcept = 0;

protected:
    ~ExposedRequests() = default;
};

/// Returns null unless the cell belongs to a grain of a program that exposes grains.
ExposedRequests* exposed_requests_of(Cell const& cell) noexcept;
bool is_exposed_request(Cell const& receiver, Envelope const& message) noexcept;

/// Returns the level to which the mailbox's limits apply, given the level of its inbox. Check
/// afterwards that the inbox has not changed.
Level limited_level(Cell const& cell, Level inbox) noexcept;

/// Fails the message with `MailboxFull` and returns true, if it is an exposed request whose caller
/// has reached the limit.
bool try_refuse_exposed_request(Address to, Envelope* message) noexcept;

// -- asks that would miss their deadline

// MailboxAdmission refuses an ask that would still be waiting in its receiver's mailbox at its
// deadline. Any thread may use it.
//
// Only mailboxes that are backing up are measured, so an idle actor has no state here. The
// measurement uses one ask at a time as a probe: its round lasts from its delivery until the actor
// takes or drops it, and covers all messages ahead of it.
class MailboxAdmission {
public:
    /// An ask is admitted without a check if the mailbox stays below this level.
    static constexpr Level min_checked_level = 3 * one_message;

    /// Returns true if the mailbox has just been found too quick to refuse an ask with this
    /// deadline. Deadlines advance with the clock, so a quick actor is checked only once in a
    /// millisecond, and this function need not read the clock.
    bool was_quick_for(Cell const& cell, std::int64_t deadline) const noexcept
    {
        return quick_[number_of(cell) % quick_.size()].load(std::memory_order_relaxed) ==
               stamp_of(cell, deadline);
    }

    /// Returns the error with which the caller must fail the ask. If there is none, the caller must
    /// deliver the ask to the local actor or grain at once.
    std::optional<AskError> judge(Address to, Envelope& ask);
    /// Call it in the cell's turn when a request with `is_probe` leaves the mailbox.
    void end_probe(Cell const& cell, ReplySlot& probe) noexcept;
    /// Call it in the cell's turn when an ask leaves the mailbox because its caller has given up.
    void discount_abandoned_ask(Cell const& cell) noexcept;

private:
    struct Measured {
        std::uint32_t generation = 0;
        std::uint32_t messages = 0; // the probe and the messages ahead of it
        SharedRequest probe;
        Duration last_used;
        DelayPredictor predictor;
    };
    using Mailboxes = std::unordered_map<Cell const*, Measured>;
    struct Shard {
        Lock lock;
        Mailboxes mailboxes;
        std::size_t sweep_at_size = 0;
    };

    static std::uintptr_t number_of(Cell const& cell) noexcept
    {
        return reinterpret_cast<std::uintptr_t>(&cell) / sizeof(Cell);
    }
    // Combines the cell and the deadline. The shift keeps two cells apart unless their deadlines
    // differ by hours.
    static std::uint64_t stamp_of(Cell const& cell, std::int64_t deadline) noexcept
    {
        return (std::uint64_t{number_of(cell)} << 24) + static_cast<std::uint64_t>(deadline);
    }
    Shard& shard_of(Cell const& cell) noexcept { return shards_[number_of(cell) % shards_.size()]; }
    static Mailboxes take_unused(Shard& shard, Duration now);
    std::optional<Duration> probe_or_predict_delay(Address to, ReplySlot& request,
                                                   std::uint32_t messages, Duration now);

    std::array<std::atomic<std::uint64_t>, 256> quick_{};
    std::array<Shard, 16> shards_;
};

/// Fails the message and returns true, if it is an ask that the mailbox of a local receiver does
/// not admit. Otherwise the caller must deliver the message at once.
bool try_refuse_late_ask(Address to, Envelope* envelope) noexcept;

/// Calls `MailboxAdmission::end_probe` for the cell's node.
void end_probe(Cell const& cell, ReplySlot& probe) noexcept;

/// Call it in the cell's turn when the actor takes, drops or forwards a message.
inline void end_probe_if_any(Cell const& cell, Envelope const& envelope) noexcept
{
    if (envelope.slot != 0 && request_slot(envelope.slot)->is_probe) [[unlikely]] {
        end_probe(cell, *request_slot(envelope.slot));
    }
}

// -- marks
// The admitted mark says that `try_send` has accepted a message for a grain. The message passes
// through the grain's local cell, and the mark tells the host that it must not drop the message if
// the mailbox has filled up in the meantime. The envelope carries the mark in place of a request.

/// Marks a message that is not a request.
void add_admitted_mark(Envelope& envelope);
/// Does nothing if the message has no mark.
void remove_admitted_mark(Envelope& envelope) noexcept;
bool is_admitted_mark(ReplySlot const& slot) noexcept;

/// Gives a timer's message from another node a mark of another kind, and returns that mark.
/// Abandoning the mark withdraws the message.
ReplySlot& add_withdrawal_mark(Envelope& envelope);

} // namespace janus::detail
