#include <janus/detail/actor/actor_body.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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

} // namespace janus::detail
