#include "peer/peer_context.hpp"

#include <fmt/format.h>

#include "peer/peers.hpp"

namespace janus::detail {

std::string PeerContext::describe() const
{
    return serves_client() ? "a client" : runtime.nodes->describe(node);
}

bool PeerContext::is_of_former_client(Address actor) const
{
    return serves_client() && peers.clients().client_of(actor) == 0;
}

void PeerContext::reject(Rejected kind, std::string_view what) const
{
    peers.rejections().add(kind, fmt::format("{} sends {}", describe(), what));
}

Address PeerContext::import_remote(ActorName const& name) const
{
    Address actor = references.import_actor(name, {});
    if (actor.is_grain()) {
        actor.cell = &cell;
    }
    return actor;
}

} // namespace janus::detail
