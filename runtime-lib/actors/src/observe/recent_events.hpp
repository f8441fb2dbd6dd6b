#pragma once
// RecentEvents keeps a node's latest crashes, migrations and dead letters for the dashboard. Its
// memory is bounded. Any thread may use it.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// The crash of an actor. Crashes in one message and at one place count as repetitions.
struct CrashEvent {
    std::string actor;    ///< The name of the actor's type.
    std::uint32_t grain;  ///< The generation of the grain, or 0 for another actor.
    std::string handling; ///< The name of the message that was being handled, or empty.
    std::string place;    ///< Such as `till.jan:12`, or empty if it is unknown.
    std::string text;

    bool repeats(CrashEvent const& earlier) const
    {
        return actor == earlier.actor && handling == earlier.handling && place == earlier.place &&
               (!place.empty() || text == earlier.text);
    }
};

/// An attempt to migrate a grain to the node `target`.
struct MigrationEvent {
    std::uint32_t grain; ///< The generation of the grain.
    std::uint64_t target;
    std::string_view reason; ///< This and `outcome` are labels of `janus_migrations_total`.
    std::string_view outcome;
    Duration frozen; ///< The time for which messages to the grain were held back.

    bool repeats(MigrationEvent const&) const { return false; }
};

/// A post that has become a dead letter, and stays in the row of its sender.
struct DeadPostEvent {
    std::string sender_type;
    std::string sender_key; ///< The encoded key.
    std::int64_t number;
    std::int64_t made_at_ms = 0; ///< When the post was made, in milliseconds since 1970.
    std::string receiver = {};
    std::string message = {};
    std::string error = {};

    bool repeats(DeadPostEvent const& earlier) const
    {
        return number == earlier.number && sender_key == earlier.sender_key &&
               sender_type == earlier.sender_type;
    }
};

/// Any other dead letter, which no longer exists.
struct DroppedMessageEvent {
    std::string text;

    bool repeats(DroppedMessageEvent const& earlier) const { return text == earlier.text; }
};

/// The latest events of one kind, the newest first. An event replaces the one that it `repeats`, so
/// that a crash loop does not push out all other crashes.
template <class Event> class RecentList {
public:
    static constexpr std::size_t capacity = 30;

    struct Entry {
        Event event;
        Duration wall_time; ///< The time since 1970.
        std::int64_t count; ///< Includes the events that this one has replaced.
    };

    explicit RecentList(Clock& clock) : clock_(clock) {}

    void add(Event event)
    {
        Duration const now = nanoseconds(clock_.wall_nanoseconds());
        LockGuard const guard(lock_);
        std::int64_t const count = take_out(event) + 1;
        entries_.push_front({std::move(event), now, count});
        if (entries_.size() > capacity) {
            entries_.pop_back();
        }
    }
    /// Removes the event that `event` repeats, if there is one.
    void remove(Event const& event)
    {
        LockGuard const guard(lock_);
        take_out(event);
    }
    std::deque<Entry> entries()
    {
        LockGuard const guard(lock_);
        return entries_;
    }

private:
    // Returns the count of the removed entry, or 0.
    std::int64_t take_out(Event const& event)
    {
        auto const found = std::ranges::find_if(
            entries_, [&](Entry const& entry) { return event.repeats(entry.event); });
        if (found == entries_.end()) {
            return 0;
        }
        std::int64_t const count = found->count;
        entries_.erase(found);
        return count;
    }

    Clock& clock_;
    Lock lock_;
    std::deque<Entry> entries_;
};

struct RecentEvents {
    explicit RecentEvents(Clock& clock)
        : crashes(clock), migrations(clock), dead_posts(clock), dropped_messages(clock)
    {}

    RecentList<CrashEvent> crashes;
    RecentList<MigrationEvent> migrations;
    RecentList<DeadPostEvent> dead_posts;
    RecentList<DroppedMessageEvent> dropped_messages;
};

} // namespace janus::detail
