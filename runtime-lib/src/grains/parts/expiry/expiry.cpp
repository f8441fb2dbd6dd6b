#include "parts/expiry/expiry.hpp"

#include <algorithm>

#include "parts/reminders/reminder_alarm.hpp"
#include "store/checksum.hpp"

namespace janus::detail {

namespace {

// The expiry time advances in steps of this fraction of the idle time. With more steps, a grain
// that is only read would be written more often. With fewer steps, rows would be kept for longer.
constexpr std::int64_t expiry_steps = 8;

bool can_expire(GrainState const& state)
{
    bool const has_pending_posts = state.posts && !state.posts->stored().outbox.is_empty();
    return state.row.stored_at.is_some() && state.reminders.is_empty() && !state.is_erased() &&
           !has_pending_posts;
}

} // namespace

// The key shifts the steps, so that the grains of a type do not all expire at the same moments.
std::int64_t expiry_time(GrainContext const& grain, std::int64_t stored_at)
{
    if (!expires(grain.type())) {
        return 0;
    }
    std::int64_t const idle_time = grain.type().expiry.millis();
    std::int64_t const step = std::max<std::int64_t>(idle_time / expiry_steps, 1);
    std::int64_t const earliest = stored_at + idle_time;
    auto const shift = static_cast<std::int64_t>(checksum_of(grain.key()));
    return earliest + step - (earliest + shift) % step;
}

bool has_expired(GrainContext const& grain, GrainState const& state)
{
    return expires(grain.type()) && can_expire(state) &&
           wall_milliseconds(grain.cell()) >= expiry_time(grain, state.row.stored_at->millis());
}

void renew_expiry(GrainContext const& grain, GrainState& state)
{
    if (can_expire(state) && expiry_time(grain, wall_milliseconds(grain.cell())) >
                                 expiry_time(grain, state.row.stored_at->millis())) {
        state.reminders_changed = true;
    }
}

void reconcile_expiry(GrainContext const& grain, StoreRow const& row, GrainState& state)
{
    bool const is_marked_for_posts = state.posts && state.posts->stored().recover_at != 0;
    if (!can_expire(state) || is_marked_for_posts ||
        row.next_reminder == expiry_time(grain, row.stored_at)) {
        return;
    }
    bool const has_expired_by_both = has_expired(grain, state) && row.next_reminder != 0 &&
                                     row.next_reminder <= wall_milliseconds(grain.cell());
    state.reminders_changed |= !has_expired_by_both;
}

} // namespace janus::detail
