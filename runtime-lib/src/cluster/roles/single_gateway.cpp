#include "roles/single_gateway.hpp"

#include <fmt/format.h>

namespace janus::detail {

SingleGateway::SingleGateway(Options const& options, GrainHost& host)
    : host_(host),
      network_(
          options, nullptr,
          [this](auto line) { peers_.rejections().add(Rejected::unauthenticated, line); },
          &host.runtime()),
      peers_(host.runtime(), network_.net(), ""),
      gateway_(peers_, host, [this] { return status(); })
{
    // The id is random, so that a client can tell this process from an earlier one.
    peers_.begin_as((host.runtime().random().next() & ~client_id_bit) | 1);
    host.runtime().nodes = this;
}

void SingleGateway::listen()
{
    Member const self = network_.listen(peers_, host_);
    host_.runtime().log().write(LogLevel::info,
                                fmt::format("clients can connect to {}", self.address.view()));
}

// The node lists no address, because a client that has reached it knows one that works.
StatusFrame SingleGateway::status() const
{
    return {.is_serving = true, .nodes = {ListedNode{peers_.self(), "local", ""}}};
}

} // namespace janus::detail
