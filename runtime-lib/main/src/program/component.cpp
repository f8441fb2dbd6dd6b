// Registers the component `program`, which has neither options nor a part in the node.

#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(program)
{
    add_component({.name = "program"});
}

} // namespace janus::detail
