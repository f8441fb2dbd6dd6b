#include "placement/operator_commands.hpp"

namespace janus::detail {

void OperatorCommands::on_settings(ClusterSettings const& settings)
{
    OperatorRequest const& request = settings.request;
    if (std::exchange(last_request_, request.number) == request.number) {
        return;
    }
    if (auto const& migration = request.migration;
        migration.is_some() && placement_.lease.is_held_by(migration->target)) {
        Address const grain =
            placement_.host.find(migration->type.view(), std::string(migration->key.view()), {});
        placement_.host.tell(grain, {.kind = GrainControl::migrate, .node = migration->target});
    }
    for (HandoverRequest const& handover : request.handovers) {
        if (placement_.lease.is_held_by(handover.owner)) {
            hand_over(handover, request.tool);
        }
    }
}

void OperatorCommands::hand_over(HandoverRequest const& request, std::uint64_t tool)
{
    GrainHost& host = placement_.host;
    std::string const key(request.key.view());
    GrainType const* const type = find_grain_type(host, request.type.view());
    if (type == nullptr || type->key_text(key).empty()) {
        return;
    }
    auto const kind =
        request.deactivates ? GrainControl::deactivate_and_hand_over : GrainControl::hand_over;
    host.tell(host.find(*type, key), {.kind = kind, .node = tool});
}

} // namespace janus::detail
