#include "activation/hibernation.hpp"

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constinit Waiter first_wait{nullptr, true};

bool has_work_in_progress(HiddenField const& field)
{
    return field.has_pending_work() && !field.only_waits();
}

// The state must have pending work.
Duration time_until_work(GrainContext const& grain, GrainState const& state)
{
    return milliseconds(std::min(milliseconds_until(grain.cell(), state.due_time().millis()),
                                 max_timer_delay.millis()));
}

} // namespace

void PackedRow::pack(KnownRow row)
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
}

KnownRow PackedRow::unpack()
{
    KnownRow row{{}, etag_, epoch_, stored_at_};
    if (auto const* const few = std::get_if<ShortSnapshot>(&contents_)) {
        row.contents.restart(std::string(few->data(), few->size()));
    } else if (auto* const bytes = std::get_if<std::string>(&contents_)) {
        row.contents.restart(std::move(*bytes));
    } else {
        row.contents = std::move(*std::get<std::unique_ptr<StoredState>>(contents_));
    }
    return row;
}

bool is_unattached(ColdState const& cold_state)
{
    return cold_state.monitors.empty() && cold_state.watching.empty() && cold_state.links.empty() &&
           !has_notices(cold_state) && cold_state.pending_callbacks.empty() &&
           cold_state.resources.have_ended() && cold_state.full_target.cell == nullptr &&
           !cold_state.traps_exits && !cold_state.awaits_token && !cold_state.stop_requested &&
           !cold_state.stop_grace && !cold_state.crashes && !cold_state.loose_tasks &&
           !cold_state.strand && cold_state.iterations == 0;
}

bool fits_hibernation(GrainContext const& grain, GrainState const& state)
{
    return grain.type().hibernates && !state.must_write() &&
           !state.hidden.any(&has_work_in_progress) && state.unknown.is_empty() &&
           state.newer_revision == 0 && state.unstored_values == UnstoredValues::none &&
           grain.cell().waiter->ready == nullptr && is_unattached(*grain.cell().cold_state) &&
           (!state.has_pending_work() || time_until_work(grain, state) >= min_time_without_cell);
}

bool try_to_hibernate(GrainContext const& grain, GrainState& state, Duration timeout_at)
{
    Cell& cell = grain.cell();
    auto kept = std::make_unique<Hibernation>();
    kept->timeout_at = timeout_at;
    if (state.has_pending_work()) {
        kept->start(cell, std::min(timeout_at, grain.now() + time_until_work(grain, state)),
                    ResumeTimer::Purpose::due_work);
    } else {
        kept->start(cell, timeout_at);
    }
    return grain.host().try_release(cell, [&] {
        JANUS_ASSERT(cell.body == state.object);
        current().effects = nullptr;
        destroy_frames(cell);
        cell.body = nullptr;
        kept->grain.reset(state.object);
        kept->grain->set_activation(nullptr);
        bool const is_in_snapshot =
            grain.type().persist != Persist::never && state.row.contents.is_small();
        state.hidden.remove_if(
            [&](HiddenField const& field) { return field.only_waits() && is_in_snapshot; });
        kept->row.pack(std::move(state.row));
        kept->hidden = std::move(state.hidden);
        if (GrainRoute* const route = grain.route()) {
            kept->route = route->hibernate();
        }
        return std::move(kept);
    });
}

bool try_release_until_alarm(GrainContext const& grain, Duration alarm_at)
{
    GrainRoute* const route = grain.route();
    if (alarm_at - grain.now() < min_time_without_cell ||
        !grain.host().is_under_memory_pressure() || (route != nullptr && !route->may_hibernate())) {
        return false;
    }
    auto kept = std::make_unique<PendingAlarm>();
    kept->start(grain.cell(), alarm_at, ResumeTimer::Purpose::due_work);
    return grain.host().try_release(grain.cell(), [&] {
        if (route != nullptr) {
            kept->route = route->hibernate();
        }
        return std::move(kept);
    });
}

// The cell is set up as if it were waiting for a message, so that the first message also passes
// through `before_wait`.
void move_into_cell(Hibernation& kept, GrainActivation& activation)
{
    Cell& cell = activation.cell();
    kept.grain->set_activation(&activation);
    cell.body = kept.grain.release();
    cell.next = cell.root = cell.body->run().release();
    cell.waiter = &first_wait;
    cell.phase.store(Phase::running, std::memory_order_relaxed);
}

bool has_yet_to_run(Cell const& cell)
{
    return cell.waiter == &first_wait;
}

} // namespace janus::detail
