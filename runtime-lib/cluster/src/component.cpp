#include "node/component.hpp"
#include "roles/cluster_module.hpp"
#include "roles/cluster_options.hpp"

namespace janus::detail {

JANUS_COMPONENT(cluster)
{
    add_component({.name = "cluster",
                   .level = 3,
                   .make_module = &construct_module<ClusterModule>,
                   .describe_options = &describe_cluster_options,
                   .finish_options = &finish_cluster_options});
}

} // namespace janus::detail
