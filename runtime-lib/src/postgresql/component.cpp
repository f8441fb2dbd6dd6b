#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(postgresql)
{
    add_component({.name = "postgresql"});
}

} // namespace janus::detail
