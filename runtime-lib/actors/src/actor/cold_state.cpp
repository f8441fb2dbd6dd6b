#include "actor/cold_state.hpp"

#include <utility>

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

} // namespace janus::detail
