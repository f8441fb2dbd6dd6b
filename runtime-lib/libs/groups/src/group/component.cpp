// Registers the component `groups`, which gives each node its Groups module.
#include "node/component.hpp"

#include "group/groups.hpp"

namespace janus::detail {

JANUS_COMPONENT(groups)
{
    add_component({.name = "groups", .level = 4, .make_module = &construct_module<Groups>});
}

} // namespace janus::detail
