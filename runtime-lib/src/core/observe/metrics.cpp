#include "observe/metrics.hpp"

#include <algorithm>
#include <iterator>

#include "observe/exposition.hpp"

namespace janus::detail {

namespace {

MetricLabel grain_type_label()
{
    return {.name = "type", .has_grain_types = true};
}

MetricLabel http_method_label()
{
    return {"method", {"GET", "POST"}};
}

MetricLabel connection_side_label()
{
    return {"side", {"server", "client"}};
}

} // namespace

Metrics::Metrics(MetricWarning warn)
    : registry_{warn}, program_(warn),
      grain_turns(registry_, "janus_grain_turns_total",
                  "Messages, posts and reminders that grains have handled.",
                  {grain_type_label(), MetricLabel{"outcome", {"ok", "error"}}}),
      grain_turn_duration(registry_, "janus_grain_turn_duration_seconds",
                          "Time from the start of a grain's handler to its end, including waits.",
                          {grain_type_label()}),
      actor_turn_duration(registry_, "janus_actor_turn_duration_seconds",
                          "Time for which an actor or grain occupies a worker without a break.",
                          {grain_type_label()}),
      actor_crashes(registry_, "janus_actor_crashes_total", "Crashes of actors and grains.",
                    {grain_type_label()}),
      backpressure_waits(registry_, "janus_backpressure_waits_total",
                         "Times that a sender had to wait because of a full mailbox."),
      dead_letters(registry_, "janus_dead_letters_total",
                   "Messages that were dropped without being handled.",
                   {MetricLabel{"reason", {"gone", "full", "unhandled", "failed"}}}),
      http_requests(registry_, "janus_http_requests_total",
                    "HTTP requests to which this node has responded.",
                    {http_method_label(), MetricLabel{"status", {"200", "404", "500", "503"}}}),
      http_duration(registry_, "janus_http_request_duration_seconds",
                    "Time from the end of an HTTP request to the head of its response.",
                    {http_method_label()}),
      http_in_flight(registry_, "janus_http_requests_in_flight",
                     "HTTP requests that wait for their response."),
      connections(registry_, "janus_connections", "Open connections of HTTP and of sockets.",
                  {connection_side_label()}),
      connections_opened(registry_, "janus_connections_opened_total",
                         "Connections that this node has accepted or made.",
                         {connection_side_label()}),
      connections_evicted(registry_, "janus_connections_evicted_total",
                          "Connections that this node has closed to stay within a limit.",
                          {MetricLabel{"reason", {"slow", "connection_limit", "memory"}}}),
      connection_bytes(registry_, "janus_connection_bytes_total",
                       "Bytes on the connections of HTTP and of sockets, before encryption.",
                       {MetricLabel{"direction", {"received", "sent"}}}),
      sockets(registry_, "janus_sockets", "Open TCP sockets, WebSockets and event streams."),
      socket_messages(registry_, "janus_socket_messages_total",
                      "Messages on TCP sockets, WebSockets and event streams.",
                      {MetricLabel{"event", {"received", "sent", "dropped"}}}),
      members(registry_, "janus_members", "Members of the cluster that this node knows.",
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
      spans_exported(registry_, "janus_spans_exported_total",
                     "Spans that the receiver of traces has accepted."),
      spans_dropped(registry_, "janus_spans_dropped_total", "Sampled spans that were lost.",
                    {MetricLabel{"reason", {"queue_full", "unavailable", "rejected"}}}),
      clients(registry_, "janus_clients", "Clients that are connected to this node.")
{}

void Metrics::enable(std::span<std::string_view const> grain_types)
{
    for (MetricFamily* const family : registry_.families) {
        family->enable(grain_types);
    }
}

std::vector<MetricValues> Metrics::values() const
{
    std::vector<MetricValues> all;
    for (MetricFamily const* const family : registry_.families) {
        all.push_back(family->values());
    }
    std::ranges::move(program_values(), std::back_inserter(all));
    return all;
}

std::string Metrics::text() const
{
    return exposition(values(), ExpositionFormat::classic);
}

} // namespace janus::detail
