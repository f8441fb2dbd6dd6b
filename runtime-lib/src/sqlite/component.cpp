#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(sqlite)
{
    add_component({.name = "sqlite"});
}

} // namespace janus::detail
