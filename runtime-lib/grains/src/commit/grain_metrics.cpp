// The names, help texts and labels under which the metrics of grains are exported.

#include "commit/grain_metrics.hpp"

namespace janus::detail {

GrainMetrics::GrainMetrics(MetricFamily::Registry& registry)
    : grain_turns(registry, "janus_grain_turns_total",
                  "Messages, posts and reminders that grains have handled.",
                  {grain_type_label(), MetricLabel{"outcome", {"ok", "error"}}}),
      grain_turn_duration(registry, "janus_grain_turn_duration_seconds",
                          "Time from the start of a grain's handler to its end, including waits.",
                          {grain_type_label()}),
      held_turns(registry, "janus_lease_waits_total",
                 "Times that a grain had to wait because this node's lease had lapsed."),
      store_errors(registry, "janus_store_errors_total", "Store operations that have failed.",
                   {MetricLabel{"kind", {"commit", "lookup", "members", "session"}}}),
      commit_duration(registry, "janus_commit_duration_seconds",
                      "Time that the store takes to commit the state of a grain."),
      grains(registry, "janus_grains", "Grains that are active on this node.",
             {grain_type_label()}),
      activations(registry, "janus_activations_total", "Attempts to activate a grain on this node.",
                  {grain_type_label(), MetricLabel{"outcome", {"ok", "failed"}}}),
      reminder_delay(registry, "janus_reminder_delay_seconds",
                     "Time from when a reminder is due until it fires."),
      posts(
          registry, "janus_post_events_total", "What has happened to durable messages.",
          {MetricLabel{"event", {"handled", "returned", "crashed", "delayed", "dead", "dropped"}}}),
      oldest_post(registry, "janus_oldest_post_age_seconds",
                  "Age of the oldest post whose delivery from this node has to be retried."),
      sessions_lost(registry, "janus_sessions_lost_total",
                    "Sessions that had to start from their defaults before they had expired.",
                    {MetricLabel{"reason", {"copies_lost", "unreadable"}}}),
      purged_rows(registry, "janus_purged_rows_total",
                  "Rows that the purge has deleted, or from which it has removed a part.",
                  {MetricLabel{"action", {"deleted", "trimmed"}}}),
      purged_entries(registry, "janus_purged_entries_total",
                     "Entries of cleared or erased tables that the purge has deleted."),
      memory_deactivations(registry, "janus_memory_deactivations_total",
                           "Idle grains that were deactivated because memory was short."),
      memory_refusals(registry, "janus_memory_refusals_total",
                      "Asks that were refused because there was no memory to activate a grain."),
      clock_difference(registry, "janus_clock_difference_seconds",
                       "How far the machine's clock is ahead of the database server's clock.")
{}

} // namespace janus::detail
