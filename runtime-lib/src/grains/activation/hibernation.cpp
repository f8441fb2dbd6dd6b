#include "activation/hibernation.hpp"

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constinit Waiter first_wait{nullptr, true};

// Returns true if nothing refers to this particular cell or keeps state in it.
bool is_unattached(ColdState const& cold_state)
{
    return cold_state.monitors.empty() && cold_state.watching.empty() && cold_state.links.empty() &&
           !has_notices(cold_state) && cold_state.pending_callbacks.empty() &&
           cold_state.resources.have_ended() && cold_state.full_target.cell == nullptr &&
           !cold_state.traps_exits && !cold_state.awaits_token && !cold_state.stop_requested &&
           !cold_state.stop_grace && !cold_state.crashes && !cold_state.loose_tasks &&
           !cold_state.strand && cold_state.iterations == 0;
}

} // namespace

bool fits_hibernation(GrainContext const& grain, GrainState const& state)
{
    return grain.type().hibernates && !state.must_write && !state.has_pending_work() &&
           state.unknown.is_empty() && state.newer_revision == 0 &&
           state.unstored_values == UnstoredValues::none && grain.cell().waiter->ready == nullptr &&
           is_unattached(*grain.cell().cold_state);
}

bool try_to_hibernate(GrainContext const& grain, GrainState& state, Duration timeout_at)
{
    Cell& cell = grain.cell();
    auto kept = std::make_unique<Hibernation>();
    kept->start(cell, timeout_at);
    return grain.host().try_release(cell, [&] {
        JANUS_ASSERT(cell.body == state.object);
        current().effects = nullptr;
        destroy_frames(cell);
        cell.body = nullptr;
        kept->grain.reset(state.object);
        kept->grain->set_activation(nullptr);
        kept->row = std::move(state.row);
        kept->hidden = std::move(state.hidden);
        if (GrainRoute* const route = grain.route()) {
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
