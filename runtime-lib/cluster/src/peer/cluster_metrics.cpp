// The names, help texts and labels under which the metrics of the cluster are exported.

#include "peer/cluster_metrics.hpp"

namespace janus::detail {

ClusterMetrics::ClusterMetrics(MetricFamily::Registry& registry)
    : members(registry, "janus_members", "Members of the cluster that this node knows.",
              {MetricLabel{"status", {"joining", "starting", "active", "draining"}}}),
      view_version(registry, "janus_view_version", "Version of this node's membership view."),
      evictions(registry, "janus_evictions_total",
                "Members that this node has seen being declared dead.",
                {MetricLabel{"reason", {"proof", "votes", "silence", "operator", "rejoining"}}}),
      probe_duration(registry, "janus_probe_duration_seconds",
                     "Round-trip time of the probes that this node sends to other members."),
      lease_grants_missing(registry, "janus_lease_grants_missing",
                           "Members from which this node has no current lease grant."),
      store_contact_age(registry, "janus_store_contact_age_seconds",
                        "Time since this node last reached the table of members in the store."),
      store_rollbacks(registry, "janus_store_rollbacks_total",
                      "Times that the store has lost acknowledged writes, or may have."),
      migrations(registry, "janus_migrations_total",
                 "Attempts to migrate a grain away from this node.",
                 {MetricLabel{"reason", {"drain", "rebalance", "requested"}},
                  MetricLabel{"outcome", {"migrated", "busy", "failed"}}}),
      migration_frozen(registry, "janus_migration_frozen_seconds",
                       "Time for which a migration holds back new messages to its grain."),
      load(registry, "janus_load_cores", "Load of this node as rebalancing estimates it."),
      sessions(registry, "janus_sessions", "Sessions of which this node has a copy.",
               {MetricLabel{"role", {"primary", "backup"}}}),
      sessions_single_copy(registry, "janus_sessions_single_copy",
                           "Sessions of which only this node has a copy."),
      clients(registry, "janus_clients", "Clients that are connected to this node.")
{}

} // namespace janus::detail
