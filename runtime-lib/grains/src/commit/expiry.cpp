// `expiry_time` defines when a row expires. `fate_of_row` applies it to a row in the store, and
// Expiry to the row of an active grain.

#include "commit/expiry.hpp"

#include <algorithm>

#include "commit/grain_session.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "store/hashes.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The expiry time advances in steps of this fraction of the idle time. With more steps, a grain
// that is only read would be written more often. With fewer steps, rows would be kept for longer.
constexpr std::int64_t expiry_steps = 8;

// Returns when a row with this `stored_at` expires, if the type expires at all. The key
// shifts the steps, so that the grains of a type do not all expire at the same moments.
RowTime expiry_time(GrainType const& type, std::string_view key, RowTime stored_at)
{
    if (!expires(type)) {
        return {};
    }
    std::int64_t const idle_time = type.expiry.millis();
    std::int64_t const step = std::max<std::int64_t>(idle_time / expiry_steps, 1);
    std::int64_t const earliest = stored_at.millis() + idle_time;
    auto const shift = static_cast<std::int64_t>(checksum_of(key));
    std::int64_t const time = earliest + step - (earliest + shift) % step;
    JANUS_DEBUG_ASSERT(time > earliest); // No grain expires early.
    return RowTime(time);
}

RowTime expiry_time(GrainContext const& grain, RowTime stored_at)
{
    return expiry_time(grain.type(), grain.key(), stored_at);
}

} // namespace

// This must agree with `on_restore` and `is_due`. Despite its name, a row's `next_reminder` is its
// earliest due time of any kind, which is the expiry time if no work is pending. The time of a
// reminder or a post can equal the expiry time by chance.
RowFate fate_of_row(GrainType const& type, std::string_view key, RowTimes times, RowTime now)
{
    if (!expires(type) || !times.next_reminder.is_set() || times.next_reminder > now) {
        return RowFate::kept;
    }
    RowTime const deadline = expiry_time(type, key, times.stored_at);
    if (deadline > now) {
        return RowFate::kept;
    }
    bool const may_have_work =
        times.next_reminder != deadline || type.has_reminder_hook || type.posts;
    return may_have_work ? RowFate::erased_unless_work_is_pending : RowFate::erased;
}

RowTime Expiry::deadline() const
{
    // A grain that has no stored fields has nothing that could expire.
    JANUS_ASSERT(state_.row.stored_at.is_some());
    return expiry_time(grain_, RowTime(*state_.row.stored_at));
}

bool Expiry::is_past_deadline() const
{
    return is_enabled_ && is_stored() && now() >= deadline();
}

void Expiry::begin_erasing()
{
    is_erasing_ = true;
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->expires(grain_.cell(), "the state",
                              *state_.row.stored_at + grain_.type().expiry);
    }
}

// What `on_activate` posts for an expired grain is delivered after the erasure.
bool Expiry::can_expire() const
{
    auto const keeps_alive = [this](HiddenField const& field) {
        return field.has_pending_work() && !(was_loaded_expired_ && field.is_bookkeeping());
    };
    return is_stored() && !state_.hidden.any(keeps_alive);
}

// A row that was written with another expiry period does not tell when the grain was last used, so
// the idle time starts again, unless the row has expired under both the old period and the new one.
// The row of a type that no longer expires loses its due time.
void Expiry::on_restore(StoreRow const& row)
{
    if (can_expire() && row.next_reminder != state_.due_time().or_earlier(deadline())) {
        bool const has_expired_under_both_periods =
            is_due() && // the new period, which the type declares now
            row.next_reminder.is_set() && row.next_reminder <= now(); // the old period
        if (!has_expired_under_both_periods) {
            state_.require_write();
        }
    }
    was_loaded_expired_ = is_due() && !state_.must_write();
}

// A turn that changes nothing causes a write if the row could otherwise expire too early.
void Expiry::note_use(GrainSession* session)
{
    JANUS_ASSERT(is_enabled_);
    is_upkeep_ = false;
    if (is_stored() && expiry_time(grain_, RowTime(wall_time(grain_))) > deadline()) {
        state_.require_write();
    }
    // Only a row has an expiry time, so a grain whose state is all in its session needs one too.
    if (session != nullptr && state_.row.stored_at.is_none() && !state_.is_erased() &&
        session->has_unwritten_changes()) {
        state_.unstored_values = UnstoredValues::seen;
        state_.require_write();
    }
}

void Expiry::begin_upkeep(Moment moment)
{
    is_upkeep_ = is_enabled_ && state_.has_bookkeeping() && !state_.is_erased() &&
                 !state_.has_changed(moment);
}

void Expiry::add_to_commit(Commit& commit)
{
    was_loaded_expired_ = was_loaded_expired_ && is_due();
    if (!commit.stores_fields()) {
        return;
    }
    StoreWrite& write = *commit.row;
    if ((is_upkeep_ || was_loaded_expired_ || is_erasing_) && state_.row.stored_at.is_some()) {
        write.stored_at = RowTime(*state_.row.stored_at);
    }
    if (!state_.has_pending_work()) {
        write.next_reminder = write.next_reminder.or_earlier(expiry_time(grain_, write.stored_at));
    }
}

} // namespace janus::detail
