#include "placement/barrier.hpp"

#include "placement/route.hpp"

namespace janus::detail {

Barrier::~Barrier()
{
    peers_.tell(target_, {.kind = GrainControl::proceed, .exchange = offer_});
}

void Barrier::follow_messages(Token const& token, std::vector<Address> const& receivers)
{
    for (Address const receiver : receivers) {
        if (is_elsewhere(receiver)) {
            token->peers_.keep_until_acked(*receiver.cell, token);
        } else {
            post_to_route(receiver, [token](Route& route) { route.follow_mailbox(token); });
        }
    }
}

} // namespace janus::detail
