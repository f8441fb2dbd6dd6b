#include "net/net_metrics.hpp"

namespace janus::detail {

namespace {

MetricLabel http_method_label()
{
    return {"method", {"GET", "POST"}};
}

MetricLabel connection_side_label()
{
    return {"side", {"server", "client"}};
}

} // namespace

NetMetrics::NetMetrics(MetricFamily::Registry& registry)
    : http_requests(registry, "janus_http_requests_total",
                    "HTTP requests to which this node has responded.",
                    {http_method_label(), MetricLabel{"status", {"200", "404", "500", "503"}}}),
      http_duration(registry, "janus_http_request_duration_seconds",
                    "Time from the end of an HTTP request to the head of its response.",
                    {http_method_label()}),
      http_in_flight(registry, "janus_http_requests_in_flight",
                     "HTTP requests that wait for their response."),
      connections(registry, "janus_connections", "Open connections of HTTP and of sockets.",
                  {connection_side_label()}),
      connections_opened(registry, "janus_connections_opened_total",
                         "Connections that this node has accepted or made.",
                         {connection_side_label()}),
      connections_evicted(registry, "janus_connections_evicted_total",
                          "Connections that this node has closed to stay within a limit.",
                          {MetricLabel{"reason", {"slow", "connection_limit", "memory"}}}),
      connection_bytes(registry, "janus_connection_bytes_total",
                       "Bytes on the connections of HTTP and of sockets, before encryption.",
                       {MetricLabel{"direction", {"received", "sent"}}}),
      sockets(registry, "janus_sockets", "Open TCP sockets, WebSockets and event streams."),
      socket_messages(registry, "janus_socket_messages_total",
                      "Messages on TCP sockets, WebSockets and event streams.",
                      {MetricLabel{"event", {"received", "sent", "dropped"}}})
{}

} // namespace janus::detail
