#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(net)
{
    add_component({.name = "net"});
}

} // namespace janus::detail
