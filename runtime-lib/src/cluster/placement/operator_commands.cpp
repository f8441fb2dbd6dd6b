#include "placement/operator_commands.hpp"

namespace janus::detail {

void OperatorCommands::on_settings(ClusterSettings const& settings)
{
    auto const& [number, type, key, target] = settings.move;
    bool const is_new = std::exchange(last_request_, number) != number;
    if (is_new && placement_.lease.is_held_by(target)) {
        Address const grain = placement_.host.find(type.view(), std::string(key.view()), {});
        placement_.host.tell(grain, {.kind = GrainControl::migrate, .node = target});
    }
}

} // namespace janus::detail
