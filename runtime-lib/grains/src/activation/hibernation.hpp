#pragma once
// Hibernation saves memory on a node with many idle grains. A hibernating grain is still active,
// but keeps only its object and what it knows of its row. It has no cell, coroutine, route or
// GrainActivation. Any message restores those, without running a hook or reading the store.

#include <memory>

#include "activation/due/resume_timer.hpp"
#include "activation/grain_route.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"
#include <boost/static_string/static_string.hpp>
#include <variant>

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

} // namespace janus::detail
