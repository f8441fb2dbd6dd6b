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
    if (is_new && type.view() == handover_marker) {
        auto const requests =
            decode<List<HandoverRequest>>(key.view()).unwrap_or(List<HandoverRequest>());
        for (HandoverRequest const& request : requests) {
            if (placement_.lease.is_held_by(request.owner)) {
                hand_over(request, target);
            }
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
