#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(program)
{
    add_component({.name = "program"});
}

} // namespace janus::detail
