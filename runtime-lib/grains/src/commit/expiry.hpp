#pragma once
// Expiry decides when a grain that is no longer used must be erased (decision 166). The expiry time
// is a function of the row's `stored_at`. The row has it as a due time, so the scan finds expired
// rows, and an inactive grain needs no timer.

#include "commit/commit_queue.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

class GrainSession;

/// Returns whether the stored state of this type is erased after an idle time.
inline bool expires(GrainType const& type)
{
    return type.expiry > Duration();
}

/// Says whether the next activation would find the state of a row, or would erase it first.
enum class RowFate : std::uint8_t { kept, erased_unless_work_is_pending, erased };

/// Judges a row that has fields, at the time `now`.
RowFate fate_of_row(GrainType const& type, std::string_view key, RowTimes times, RowTime now);

/// Tracks the expiry time of one incarnation's row. Only the grain's turns use it.
class Expiry {
public:
    Expiry(GrainContext const& grain, GrainState& state)
        : grain_(grain), state_(state), is_enabled_(expires(grain.type()))
    {}

    bool is_enabled() const { return is_enabled_; }
    /// Returns true if the state is about to be erased, and must therefore not be written.
    bool is_due() const { return is_enabled_ && is_past_deadline() && can_expire(); }
    /// Returns true if at most pending work keeps the state alive.
    bool is_past_deadline() const;
    /// Reports that the deactivation begins whose last commit erases the state.
    void begin_erasing();
    bool is_erasing() const { return is_erasing_; }

    /// Called when the row has been decoded, before the parts see it.
    void on_restore(StoreRow const& row);
    /// Called after a turn that counts as use, before its commit. `session` may be null.
    void note_use(GrainSession* session);
    /// Between `begin_upkeep` and `end_upkeep`, a write keeps the expiry time, unless a hook has
    /// changed the state before.
    void begin_upkeep(Moment moment);
    void end_upkeep() { is_upkeep_ = false; }
    /// Sets `stored_at` and the due time in the commit's write, if that stores the grain's fields.
    void add_to_commit(Commit& commit);

private:
    RowTime now() const { return RowTime(wall_milliseconds(grain_.cell())); }
    RowTime deadline() const;
    bool can_expire() const;
    bool is_stored() const { return state_.row.stored_at.is_some() && !state_.is_erased(); }

    GrainContext const& grain_;
    GrainState& state_;
    bool const is_enabled_;
    bool is_upkeep_ = false;
    bool was_loaded_expired_ = false;
    bool is_erasing_ = false;
};

} // namespace janus::detail
