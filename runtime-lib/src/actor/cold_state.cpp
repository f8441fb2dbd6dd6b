#include "actor/cold_state.hpp"

#include <utility>

namespace janus::detail {

void end_tasks(ColdState& cold_state) noexcept
{
    while (Scope* const scope = std::exchange(cold_state.scopes, nullptr)) {
        cold_state.scopes = scope->outer;
        scope->abandon();
    }
    if (std::shared_ptr<Scope> const loose = std::exchange(cold_state.loose_tasks, nullptr)) {
        loose->abandon();
    }
}

} // namespace janus::detail
