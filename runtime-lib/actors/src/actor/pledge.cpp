// Checks an operation against the pledge of the running actor, which also binds the actor's tasks.

#include "actor/pledge.hpp"

#include <array>
#include <string_view>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "actor/cold_state.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

// The order is that of `Pledge::Ability`.
constexpr std::array<std::string_view, 8> names{"fs_read",     "fs_write",   "fs_exec",
                                                "net_connect", "net_listen", "actor_spawn",
                                                "sys_env",     "sys_args"};

} // namespace

void require(Pledge::Ability ability)
{
    Cell const* cell = this_thread().cell;
    if (cell == nullptr) {
        return;
    }
    if (cell->cold_state != nullptr && cell->cold_state->acts_for.cell != nullptr) {
        cell = cell->cold_state->acts_for.cell;
    }
    if (cell->actor_kind().pledge.forbids(ability)) [[unlikely]] {
        throw PledgeBroken("pledge", fmt::format("the actor pledged no_{}", names[ability]),
                           std::source_location());
    }
}

} // namespace janus::detail
