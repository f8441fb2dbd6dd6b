#include <janus/detail/message/fair_turn.hpp>

#include <utility>

#include "actor/cold_state.hpp"

namespace janus {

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
