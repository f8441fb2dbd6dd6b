#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(grains)
{
    add_component({.name = "grains"});
}

} // namespace janus::detail
