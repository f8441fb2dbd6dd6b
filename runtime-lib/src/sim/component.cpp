#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(sim)
{
    add_component({.name = "sim"});
}

} // namespace janus::detail
