#include "node/component.hpp"
#include "roles/cluster_module.hpp"

namespace janus::detail {

JANUS_COMPONENT(cluster)
{
    add_component({.name = "cluster", .level = 3, .make_module = &construct_module<ClusterModule>});
}

} // namespace janus::detail
