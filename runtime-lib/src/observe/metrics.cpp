#include "observe/metrics.hpp"

namespace janus::detail {

namespace {

MetricLabel grain_type_label()
{
    return {"type", {}};
}

} // namespace

Metrics::Metrics()
    : members(registry_, "janus_members", "Members of the cluster that this node knows.",
              {MetricLabel{"status", {"joining", "active", "draining"}}}),
      view_version(registry_, "janus_view_version", "Version of this node's membership view."),
      evictions(registry_, "janus_evictions_total",
                "Members that this node has seen being declared dead.",
                {MetricLabel{"reason", {"proof", "votes", "silence", "operator"}}}),
      probe_duration(registry_, "janus_probe_duration_seconds",
                     "Round-trip time of the probes that this node sends to other members."),
      lease_grants_missing(registry_, "janus_lease_grants_missing",
                           "Members from which this node has no current lease grant."),
      held_turns(registry_, "janus_lease_waits_total",
                 "Times that a grain had to wait because this node's lease had lapsed."),
      store_contact_age(registry_, "janus_store_contact_age_seconds",
                        "Time since this node last reached the table of members in the store."),
      store_rollbacks(registry_, "janus_store_rollbacks_total",
                      "Times that the store was found to have lost acknowledged writes."),
      store_errors(registry_, "janus_store_errors_total", "Store operations that have failed.",
                   {MetricLabel{"kind", {"commit", "lookup", "members", "session"}}}),
      commit_duration(registry_, "janus_commit_duration_seconds",
                      "Time that the store takes to commit the state of a grain."),
      grains(registry_, "janus_grains", "Grains that are active on this node.",
             {grain_type_label()}),
      activations(registry_, "janus_activations_total",
                  "Attempts to activate a grain on this node.",
                  {grain_type_label(), MetricLabel{"outcome", {"ok", "failed"}}}),
      migrations(registry_, "janus_migrations_total",
                 "Attempts to migrate a grain away from this node.",
                 {MetricLabel{"reason", {"drain", "rebalance", "requested"}},
                  MetricLabel{"outcome", {"migrated", "busy", "failed"}}}),
      migration_frozen(registry_, "janus_migration_frozen_seconds",
                       "Time for which a migration holds back new messages to its grain."),
      load(registry_, "janus_load_cores", "Load of this node as rebalancing estimates it."),
      reminder_delay(registry_, "janus_reminder_delay_seconds",
                     "Time from when a reminder is due until it fires."),
      posts(registry_, "janus_post_events_total", "What has happened to durable messages.",
            {MetricLabel{"event", {"handled", "returned", "crashed", "delayed", "dead"}}}),
      oldest_post(registry_, "janus_oldest_post_age_seconds",
                  "Age of the oldest post whose delivery from this node has to be retried."),
      refused_asks(registry_, "janus_refused_asks_total",
                   "Asks that this node has refused with Overloaded.",
                   {MetricLabel{"queue", {"mailbox", "store", "link"}}}),
      sessions(registry_, "janus_sessions", "Sessions of which this node has a copy.",
               {MetricLabel{"role", {"primary", "backup"}}}),
      sessions_single_copy(registry_, "janus_sessions_single_copy",
                           "Sessions of which only this node has a copy."),
      sessions_lost(registry_, "janus_sessions_lost_total",
                    "Sessions that had to start from their defaults before they had expired.",
                    {MetricLabel{"reason", {"copies_lost", "unreadable"}}}),
      clients(registry_, "janus_clients", "Clients that are connected to this node.")
{}

void Metrics::enable(std::span<std::string_view const> grain_types)
{
    for (MetricFamily* const family : registry_) {
        family->enable(grain_types);
    }
}

std::string Metrics::text()
{
    std::string all;
    for (MetricFamily* const family : registry_) {
        all += family->text();
    }
    return all;
}

} // namespace janus::detail
