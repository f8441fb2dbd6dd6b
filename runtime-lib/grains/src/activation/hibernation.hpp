#pragma once
// Hibernation saves memory on a node with many idle grains. A hibernating grain is still active,
// but keeps only its object and what it knows of its row. It has no cell, coroutine, route or
// GrainActivation. Any message restores those, without running a hook or reading the store. An
// inactive grain that only waits for its alarm gives its cell up in the same way.

#include <algorithm>
#include <memory>
#include <optional>
#include <variant>

#include <boost/static_string/static_string.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_route.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"
#include "message/timer.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

/// A grain keeps its cell if it has work within this time.
inline constexpr Duration min_time_without_cell = seconds(1);

/// What the host of a grain keeps in place of its cell.
struct IdleGrain : ResumeTimer {
    std::unique_ptr<HibernatingRoute> route; // null outside a cluster
};

/// Stands for an inactive grain that only waits for its ActivationAlarm.
struct PendingAlarm : IdleGrain {};

/// Holds a KnownRow in less memory.
class PackedRow {
public:
    void pack(KnownRow row);
    KnownRow unpack();

private:
    using ShortSnapshot = boost::static_string<62>; // fills the pool's block for a Hibernation

    std::variant<ShortSnapshot, std::string, std::unique_ptr<StoredState>> contents_;
    std::uint64_t etag_ = 0;
    std::uint64_t epoch_ = 0;
    Option<Timestamp> stored_at_;
};

/// The timer fires at the idle timeout, or when pending work is due.
struct Hibernation : IdleGrain {
    bool has_pending_work() const { return purpose == Purpose::due_work; }

    std::unique_ptr<Grain> grain;
    PackedRow row;
    RankedList<HiddenField> hidden;
    Duration timeout_at;
};

/// Returns true if nothing refers to this particular cell or keeps state in it.
bool is_unattached(ColdState const& cold_state);

/// Returns true if a Hibernation can hold all that the grain and its cell need to remember.
bool fits_hibernation(GrainContext const& grain, GrainState const& state);

/// Releases the grain's cell and keeps a Hibernation instead. If it returns true, the activation
/// has been destroyed. It returns false if a message has just arrived.
bool try_to_hibernate(GrainContext const& grain, GrainState& state, Duration timeout_at);

/// Releases the cell of an inactive grain and keeps a PendingAlarm instead, if that is worthwhile.
/// If it returns true, the activation has been destroyed.
bool try_release_until_alarm(GrainContext const& grain, Duration alarm_at);

/// Gives the object of a hibernating grain to its new cell. Call it before the cell's first turn.
void move_into_cell(Hibernation& kept, GrainActivation& activation);

/// Returns true if the grain has been resumed, but its `run` has not yet reached its first receive.
bool has_yet_to_run(Cell const& cell);

/// ActivationAlarm activates an inactive grain when one of its parts needs it. It exists until an
/// activation has succeeded, and backs off while they fail. Only the turns of the grain's cell use
/// it.
class ActivationAlarm {
public:
    explicit ActivationAlarm(GrainContext const& grain) : grain_(grain) {}
    /// Continues the alarm of a grain that had released its cell. Any thread may call it.
    ActivationAlarm(GrainContext const& grain, std::unique_ptr<PendingAlarm> kept)
        : grain_(grain), due_(milliseconds(kept->due)), resumed_from_(std::move(kept))
    {}
    /// Arms such an alarm in the grain's first turn, and does nothing afterwards.
    void resume()
    {
        if (resumed_from_) {
            Duration const time = due_;
            set(resumed_from_->fired ? Duration() : time - grain_.now());
            due_ = time; // rounding must not add up
        }
    }

    /// Makes the alarm fire after `delay`, but not during a backoff.
    void set(Duration delay)
    {
        delay = std::min(std::max(delay, backoff_end_ - grain_.now()), max_timer_delay);
        due_ = grain_.now() + delay + milliseconds(1); // `now` is rounded down
        resumed_from_.reset();
        countdown_.reset();
        if (delay > Duration()) {
            countdown_.emplace(grain_.cell(), delay);
        }
    }
    /// Reports that an incarnation has failed before it could do its work. Call `set` afterwards.
    void back_off() { backoff_end_ = grain_.now() + backoff_.next_without_jitter(); }
    bool is_backing_off() const { return grain_.now() < backoff_end_; }
    bool has_backed_off() const { return backoff_end_ != Duration(); }
    /// Returns when the alarm fires, as a time of `GrainContext::now`.
    Duration due() const { return due_; }
    bool has_fired() const { return !countdown_ || countdown_->has_ended(); }

private:
    GrainContext const& grain_;
    // A transient failure is retried soon, and a permanent one costs one log entry per minute.
    RetryBackoff backoff_{seconds(1), minutes(1)};
    Duration backoff_end_;
    std::optional<Countdown> countdown_;
    Duration due_;
    std::unique_ptr<PendingAlarm> resumed_from_; // see ResumeTimer
};

} // namespace janus::detail
