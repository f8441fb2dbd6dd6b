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

/// What the host of a grain keeps in place of its cell.
struct IdleGrain : ResumeTimer {
    std::unique_ptr<HibernatingRoute> route; // null outside a cluster
};

/// Stands for an inactive grain that only waits for its ActivationAlarm.
struct PendingAlarm : IdleGrain {};

/// Holds a KnownRow in less memory.
class PackedRow {
public:
    /// Takes the row over. `KnownRow::snapshot_at` and `needs_cleanup` are not kept.
    void pack(KnownRow row)
    {
        if (!row.contents.is_small()) {
            contents_ = std::make_unique<StoredState>(std::move(row.contents));
        } else if (std::string const& bytes = row.contents.rewind();
                   bytes.size() <= ShortSnapshot::static_capacity) {
            contents_.emplace<ShortSnapshot>(bytes.data(), bytes.size());
        } else {
            contents_.emplace<std::string>(bytes); // a copy has no spare capacity
        }
        etag_ = row.etag;
        epoch_ = row.epoch;
        stored_at_ = row.stored_at;
        lock_term_ = row.lock_term;
    }

    /// Moves the row out again. Call it once after `pack`.
    KnownRow unpack()
    {
        KnownRow row{{}, etag_, epoch_, stored_at_, {}, lock_term_};
        if (auto const* const few = std::get_if<ShortSnapshot>(&contents_)) {
            row.contents.restart(std::string(few->data(), few->size()));
        } else if (auto* const bytes = std::get_if<std::string>(&contents_)) {
            row.contents.restart(std::move(*bytes));
        } else {
            row.contents = std::move(*std::get<std::unique_ptr<StoredState>>(contents_));
        }
        return row;
    }

private:
    using ShortSnapshot = boost::static_string<62>; // fills the pool's block for a Hibernation

    std::variant<ShortSnapshot, std::string, std::unique_ptr<StoredState>> contents_;
    std::uint64_t etag_ = 0;
    std::uint64_t epoch_ = 0;
    [[no_unique_address]] Option<Timestamp> stored_at_;
    std::uint32_t lock_term_ = 0;
};

/// All that a node keeps of a hibernating grain. The timer fires at the idle timeout, or when
/// pending work is due.
struct Hibernation : IdleGrain {
    bool has_pending_work() const { return purpose == Purpose::due_work; }

    std::unique_ptr<Grain> grain;
    PackedRow row;
    RankedList<HiddenField> hidden;
    Duration timeout_at;
};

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
