#include "actor/turn_memory.hpp"

#include <algorithm>

#include "actor/cold_state.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

// Returns whether a panic would reach the cell's coroutine, and so crash only the actor.
bool is_in_coroutine(Cell const& cell) noexcept
{
    return cell.root && !cell.next && cell.waiter == nullptr && !cell.root.done();
}

std::unique_ptr<MemoryCharge> charge_running_code(std::size_t bytes)
{
    // The ledger is never destroyed, because values may outlive every thread.
    static auto* const ledger = new MemoryLedger([] { return platform::system_memory(); });
    Cell* const cell = this_thread().cell;
    MemoryUser user = scoped_memory_user != nullptr ? *scoped_memory_user : MemoryUser{};
    if (cell != nullptr && scoped_memory_user != nullptr) {
        user = memory_user_of(*cell);
        user.role = std::min(user.role, scoped_memory_user->role);
    } else if (cell != nullptr && is_in_coroutine(*cell)) {
        user = memory_user_of(*cell);
    }
    return ledger->charge(user, bytes);
}

} // namespace

void limit_turn_memory() noexcept
{
    charge_samples_with(&charge_running_code);
}

MemoryUser memory_user_of(Cell& cell)
{
    Runtime& runtime = *cell.runtime;
    std::uint32_t const number = cell.number.load(std::memory_order_relaxed);
    bool const is_main = runtime.is_main(cell);
    // The runtime's own coroutines have no number, or run like `main` but in the background.
    if (number == 0 || (is_main && !cell.cold_state->ends_with_program)) {
        return {};
    }
    return {.role = is_main ? MemoryUser::Role::main : MemoryUser::Role::handler,
            .actor = {reinterpret_cast<std::uintptr_t>(&runtime), number},
            .handler =
                runtime.handler_ages.identify(cell, milliseconds(runtime.coarse_milliseconds())),
            .limit_bytes = runtime.turn_memory_bytes,
            .is_simulated = runtime.executor() != nullptr};
}

} // namespace janus::detail
