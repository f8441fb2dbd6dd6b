// The small features whose state is in the ColdState: shared variables, functions that are confined
// to their creator, and `@reductions`.

#include "actor/cold_state.hpp"

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/actor/confined.hpp>
#include <janus/detail/message/fair_turn.hpp>
#include <janus/values/panic.hpp>

#include "actor/activation.hpp"
#include "actor/turn.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

void end_tasks_and_calls(ColdState& cold_state) noexcept
{
    while (Scope* const scope = std::exchange(cold_state.scopes, nullptr)) {
        cold_state.scopes = scope->outer;
        scope->abandon();
    }
    if (std::shared_ptr<Scope> const loose = std::exchange(cold_state.loose_tasks, nullptr)) {
        loose->abandon();
    }
    cold_state.recursive_calls.destroy_all();
}

void note_outgoing(Envelope& message)
{
    Cell const* const cell = this_thread().cell;
    if (cell != nullptr && cell->cold_state != nullptr && cell->cold_state->grain != nullptr) {
        cell->cold_state->grain->note_outgoing(message);
    }
}

void share_variables(Cell& cell)
{
    ColdState& cold_state = cold_state_of(cell);
    if (!cold_state.strand) {
        cold_state.strand = cell.runtime->shared_variables;
    }
}

Behaviour run_hook(Task<> hook)
{
    co_await hook;
}

// -- confined functions

namespace {

/// Returns the token of the actor that runs in this cell, or that the task in it belongs to.
std::shared_ptr<void const>& incarnation_token(Cell& cell)
{
    Cell* const owner = cold_state_of(cell).acts_for.cell;
    return cold_state_of(owner != nullptr ? *owner : cell).incarnation_token;
}

} // namespace

Home::Home(bool is_actor)
{
    Cell* const cell = this_thread().cell;
    if (cell == nullptr) {
        return;
    }
    strand_ = StrandRef(&own_strand(*cell));
    if (is_actor) {
        std::shared_ptr<void const>& token = incarnation_token(*cell);
        if (!token) {
            token = std::make_shared<char>();
        }
        incarnation_ = token;
    }
}

void Home::check(std::source_location where) const
{
    Current const& now = this_thread();
    if (now.cell == nullptr) {
        return; // a module-level value is being initialised
    }
    Strand const* const home = strand_ ? strand_.get() : now.cell->runtime->shared_variables.get();
    // An actor that is being constructed has not entered its own strand yet.
    ColdState const* const cold_state = now.cell->cold_state;
    if (now.strand != home && (cold_state == nullptr || cold_state->strand.get() != home)) {
        panic("",
              "this function shares variables with its creator, so no other actor or task can call "
              "it",
              where);
    }
    if (incarnation_ && incarnation_ != incarnation_token(*now.cell)) {
        panic("", "this function uses the state of an actor that has ended or is not the caller",
              where);
    }
}

} // namespace janus::detail

namespace janus {

// -- `@reductions`

LimitedTurn::LimitedTurn(std::uint32_t reductions)
    : outer_left_(cell().iterations_left.load(std::memory_order_relaxed))
{
    std::uint16_t const own = detail::iterations_of(reductions);
    outer_limit_ = std::exchange(detail::cold_state_of(cell()).iterations, own);
    cell().iterations_left.store(own, std::memory_order_relaxed);
}

LimitedTurn::~LimitedTurn()
{
    // Without cold state the actor is being destroyed, and there is no limit to restore.
    if (cell().cold_state != nullptr) {
        cell().cold_state->iterations = outer_limit_;
        cell().iterations_left.store(outer_left_, std::memory_order_relaxed);
    }
}

} // namespace janus
