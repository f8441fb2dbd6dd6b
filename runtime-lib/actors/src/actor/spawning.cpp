#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "actor/pledge.hpp"
#include "actor/turn.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

Cell& open_if_allowed(Runtime& runtime)
{
    require(Pledge::actor_spawn);
    return open_cell(runtime);
}

} // namespace

Spawning::Spawning(Runtime& runtime)
    : cell_(&open_if_allowed(runtime)), outer_(this_thread().cell),
      outer_strand_(this_thread().strand)
{
    if (runtime.sim_observer() != nullptr && outer_ != nullptr) [[unlikely]] {
        runtime.sim_observer()->spawns(*outer_, *cell_, true);
    }
    this_thread().cell = cell_;
}

Spawning::~Spawning()
{
    // The constructor may have given the new actor a strand.
    if (this_thread().strand != outer_strand_) {
        leave_strand(this_thread());
    }
    this_thread().strand = outer_strand_;
    this_thread().cell = outer_;
}

Address Spawning::start(Body* body, std::exception_ptr failure)
{
    cell_->body = body;
    if (failure) {
        cold_state_of(*cell_).construction_failure = std::move(failure);
    }
    Address const address = address_of(*cell_);
    cell_->runtime->ready(*cell_);
    return address;
}

Runtime& current_runtime()
{
    return *current_cell().runtime;
}

Address own_address()
{
    Cell const& cell = current_cell();
    if (cell.cold_state != nullptr && cell.cold_state->acts_for.cell != nullptr) {
        return cell.cold_state->acts_for;
    }
    return address_of(cell);
}

} // namespace janus::detail
