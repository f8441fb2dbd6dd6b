// Finds out whether the actor at an address is alive, where a grain is now, and which Pid names it.

#include <fmt/format.h>

#include <janus/detail/message/address.hpp>
#include <janus/values/pid.hpp>

#include "message/grain_directory.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

bool is_alive(Address address) noexcept
{
    if (address.cell == nullptr) {
        return false;
    }
    if (address.cell->generation.load(std::memory_order_acquire) != address.generation) {
        return address.is_grain() || (is_elsewhere(address) &&
                                      address.cell->runtime->remote_actors->check_alive(address));
    }
    // A grain also closes its inbox when it releases the cell, and only the directory can tell that
    // from the end of the node.
    return (address.cell->inbox.load(std::memory_order_acquire) & closed) == 0 ||
           (address.is_grain() && present_address(address, /*for_message=*/true).cell != nullptr);
}

Address present_address(Address grain, bool for_message) noexcept
{
    GrainDirectory* const grains = grain.is_grain() ? grain.cell->runtime->grains : nullptr;
    return grains == nullptr ? Address{} : grains->find(grain.generation, for_message);
}

bool is_client(Runtime const& runtime) noexcept
{
    return runtime.nodes != nullptr && is_client_id(runtime.nodes->home_of({}));
}

Pid pid_of(Address address) noexcept
{
    // Grains migrate, so each node assigns its own numbers to the grains that it knows.
    bool const is_foreign = is_elsewhere(address) && !address.is_grain();
    return Pid{address.number, is_foreign ? address.cell->runtime->nodes->home_of(address) : 0};
}

} // namespace janus::detail

namespace janus {

String Pid::to_text() const
{
    return String(node == 0 ? fmt::format("<{}>", number) : fmt::format("<{}/{}>", node, number));
}

} // namespace janus
