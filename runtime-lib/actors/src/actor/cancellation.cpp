#include <janus/detail/actor/cancellation.hpp>

#include <utility>

#include <janus/detail/scheduler/current.hpp>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"

namespace janus {

Cancelled::Cancelled(std::source_location where)
    : EscapedError(Error(AskError{AskError::Cancelled{}}), where)
{}

Shield::Shield() : cell_(&detail::current_cell())
{
    ++detail::cold_state_of(*cell_).shields;
}

Shield::~Shield()
{
    if (cell_->cold_state != nullptr) {
        --cell_->cold_state->shields;
    }
}

namespace detail {

bool looks_cancelled(Cell const& cell) noexcept
{
    ColdState const& cold_state = *cell.cold_state;
    if (cold_state.shields > 0) {
        return false;
    }
    if ((cold_state.task != nullptr && cold_state.task->is_cancelled()) ||
        (cold_state.ends_with_program && cell.runtime->must_cancel_main())) {
        return true;
    }
    for (Scope const* scope = cold_state.scopes; scope != nullptr; scope = scope->outer) {
        if (scope->is_cancelled()) {
            return true;
        }
    }
    return false;
}

} // namespace detail

} // namespace janus
