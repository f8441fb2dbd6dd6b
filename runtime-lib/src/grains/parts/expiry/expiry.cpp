#include "parts/expiry/expiry.hpp"

#include <algorithm>

#include "activation/incarnation.hpp"
#include "commit/grain_session.hpp"
#include "store/checksum.hpp"

namespace janus::detail {

namespace {

// The expiry time advances in steps of this fraction of the idle time. With more steps, a grain
// that is only read would be written more often. With fewer steps, rows would be kept for longer.
constexpr std::int64_t expiry_steps = 8;

bool expires(GrainType const& type)
{
    return type.expiry > Duration();
}

// Returns when a row with this `stored_at` expires, or 0 if the type does not expire. The key
// shifts the steps, so that the grains of a type do not all expire at the same moments.
std::int64_t expiry_time(GrainType const& type, std::string_view key, std::int64_t stored_at)
{
    if (!expires(type)) {
        return 0;
    }
    std::int64_t const idle_time = type.expiry.millis();
    std::int64_t const step = std::max<std::int64_t>(idle_time / expiry_steps, 1);
    std::int64_t const earliest = stored_at + idle_time;
    auto const shift = static_cast<std::int64_t>(checksum_of(key));
    return earliest + step - (earliest + shift) % step;
}

std::int64_t expiry_time(GrainContext const& grain, std::int64_t stored_at)
{
    return expiry_time(grain.type(), grain.key(), stored_at);
}

class ExpiryPart final : public GrainPart {
public:
    // It is first, so that it sees the user's changes before the bookkeeping of other parts.
    static constexpr int rank = 10;

    explicit ExpiryPart(GrainActivation& grain) : grain_(grain) {}

    // A row that was written with another setting does not tell when the grain was last used, so
    // the idle time starts again.
    void on_restore(StoreRow const& row) override
    {
        if (can_expire() &&
            row.next_reminder != earliest_due_time(state().due_time(), deadline())) {
            bool const has_expired_by_both =
                discards_state() && row.next_reminder != 0 && row.next_reminder <= now();
            state().must_write |= !has_expired_by_both;
        }
        was_loaded_expired_ = discards_state() && !state().must_write;
    }

    void before_commit(Moment moment) override
    {
        is_bookkeeping_ = state().has_bookkeeping() &&
                          !grain_.incarnation().committer().is_handling_message() &&
                          !state().is_erased() && !state().has_changed(moment);
    }

    // A message that changes nothing causes a write if the row could otherwise expire too early.
    void on_message_end() override
    {
        state().must_write |= state().row.stored_at.is_some() && !state().is_erased() &&
                              expiry_time(grain_, now()) > deadline();
        // Only a row has an expiry time, so a grain whose state is all in a replica needs one too.
        if (expires(grain_.type()) && state().row.stored_at.is_none() && !state().is_erased() &&
            grain_.type().has_session &&
            grain_.incarnation().committer().session()->has_unwritten_changes()) {
            state().unstored_values = UnstoredValues::seen;
            state().must_write = true;
        }
    }

    void on_read() override
    {
        if (!discards_state()) {
            is_bookkeeping_ = false;
            on_message_end();
        }
    }

    void add_to_commit(Commit& commit) override
    {
        was_loaded_expired_ = was_loaded_expired_ && discards_state();
        if (!commit.stores_fields()) {
            return;
        }
        StoreWrite& write = *commit.row;
        if ((is_bookkeeping_ || was_loaded_expired_ || is_expiring()) &&
            state().row.stored_at.is_some()) {
            write.stored_at = state().row.stored_at->millis();
        }
        if (!state().has_pending_work()) {
            write.next_reminder =
                earliest_due_time(write.next_reminder, expiry_time(grain_, write.stored_at));
        }
    }

    Step next_step(bool is_committing) override
    {
        is_bookkeeping_ = false;
        Incarnation& incarnation = grain_.incarnation();
        if (!grain_.is_in_use() || !incarnation.scheduler().may_leave() || !discards_state()) {
            return Step::proceed;
        }
        if (is_committing) {
            return Step::wait;
        }
        if (has_hook_failed_) {
            incarnation.skip_remaining_hooks();
        }
        incarnation.idle().set_reason(DeactivationReason::expired);
        return Step::sleep;
    }

    void before_last_commit() override
    {
        if (is_expiring()) {
            grain_.incarnation().committer().erase();
        }
        before_commit(Moment::mid_turn);
    }

    // A grain handles no message until it has expired, so a failing hook is tried only once.
    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        is_bookkeeping_ = was_loaded_expired_ = false;
        has_hook_failed_ = is_expiring() && state().row.stored_at.is_some() &&
                           which(end.error) == AskError::Case::ActorCrashed;
        if (has_hook_failed_) {
            grain_.request_reactivation();
        }
        return std::nullopt;
    }

    bool needs_code() const override { return discards_state(); }
    bool postpones_code() const override
    {
        return expires(grain_.type()) && is_stored() && now() >= deadline();
    }
    bool discards_state() const override
    {
        return expires(grain_.type()) && can_expire() && now() >= deadline();
    }

private:
    GrainState& state() const { return grain_.incarnation().state(); }
    std::int64_t now() const { return wall_milliseconds(grain_.cell()); }
    std::int64_t deadline() const { return expiry_time(grain_, state().row.stored_at->millis()); }
    // What `on_activate` posts for an expired grain is delivered after the erasure.
    bool can_expire() const
    {
        auto const keeps_alive = [this](HiddenField const& field) {
            return field.has_pending_work() && !(was_loaded_expired_ && field.is_bookkeeping());
        };
        return is_stored() && !state().hidden.any(keeps_alive);
    }
    bool is_stored() const { return state().row.stored_at.is_some() && !state().is_erased(); }
    bool is_expiring() const
    {
        return grain_.incarnation().idle().reason() == DeactivationReason::expired;
    }

    GrainActivation& grain_;
    bool is_bookkeeping_ = false; // the program has no share in the commit that is being prepared
    bool was_loaded_expired_ = false;
    bool has_hook_failed_ = false;
};

class ExpiryKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<ExpiryPart>(grain);
    }
    bool belongs_to(GrainType const& type) const override { return expires(type); }
    // The row of a type that no longer expires must lose its due time.
    bool is_needed_for(GrainState const& state, StoreRow const& row) const override
    {
        return row.next_reminder != state.due_time();
    }
    // This must agree with `on_restore` and `discards_state`. The time of a reminder or a post can
    // equal the expiry time by chance.
    RowFate fate_of(GrainType const& type, std::string_view key, RowTimes times,
                    std::int64_t now) const override
    {
        if (!expires(type) || times.next_reminder == 0 || times.next_reminder > now) {
            return RowFate::kept;
        }
        std::int64_t const deadline = expiry_time(type, key, times.stored_at);
        if (deadline > now) {
            return RowFate::kept;
        }
        bool const may_have_work =
            times.next_reminder != deadline || type.has_reminder_hook || type.posts;
        return may_have_work ? RowFate::erased_without_pending_work : RowFate::erased;
    }
    bool has_work_in(GrainType const& type, GrainState const& state) const override
    {
        return expires(type) && !state.has_pending_work();
    }
    ScanNeed scan_need(GrainType const& type) const override
    {
        return expires(type) ? ScanNeed::always : ScanNeed::none;
    }
};

} // namespace

PartKind const& expiry_kind()
{
    static constexpr ExpiryKind kind{};
    return kind;
}

} // namespace janus::detail
