#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(admin)
{
    add_component({.name = "admin"});
}

} // namespace janus::detail
