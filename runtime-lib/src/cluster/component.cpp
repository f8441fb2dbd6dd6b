#include "node/component.hpp"

namespace janus::detail {

JANUS_COMPONENT(cluster)
{
    add_component({.name = "cluster"});
}

} // namespace janus::detail
