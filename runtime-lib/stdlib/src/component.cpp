// Registers the component `stdlib`.
#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(stdlib)
{
    add_component({.name = "stdlib"});
}

} // namespace janus::detail
