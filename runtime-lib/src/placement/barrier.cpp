#include "placement/barrier.hpp"

#include "placement/route.hpp"

namespace janus::detail {

Barrier::Barrier(RouteContext& context, Migration const& move,
                 std::vector<Address> const& receivers)
    : context_(context), hold_{move.target, context.placement.peers.new_number()},
      begun_(move.begun)
{
    context_.tell(hold_, {GrainControl::hold});
    Token const token(&context_.cell, [](Cell* cell) { wake(*cell); });
    tokens_ = token;
    for (Address const receiver : receivers) {
        if (is_elsewhere(receiver)) {
            context_.placement.peers.keep_until_acked(*receiver.cell, token);
        } else {
            post_to_route(receiver, [token](Route& route) { route.follow(token); });
        }
    }
}

void Barrier::on_reply(GrainControl const& control)
{
    is_held_ = is_held_ || hold_ == SubscriptionId{control.from, control.subscription};
}

bool Barrier::tries_to_end()
{
    if (!tokens_.expired() && context_.now() < limit_) {
        context_.wake_within(limit_ - context_.now());
        return false;
    }
    context_.tell(hold_, {GrainControl::proceed});
    return true;
}

} // namespace janus::detail
