#pragma once
// Serves the exposed cases of grains to browsers and other HTTP clients, Janus's `http.api`.
// docs/internals/api.md describes the protocol, and what a grain class must declare.

#include <janus/caller.hpp>
#include <janus/detail/api/api_table.hpp>
#include <janus/http.hpp>

namespace janus {

/// A function that finds out who has sent a request. If it fails, the response has status 401, or
/// 503 if it could not reach an actor or the keys of an issuer. A WebSocket keeps a copy and calls
/// it on any thread, so it must share no mutable state.
using HttpIdentify = Function<Task<Result<Caller, Error>>(HttpRequest)>;

/// The settings of `http_api`. The limits apply to each node.
struct HttpApiOptions {
    /// The path below which the grains are served.
    String prefix = "/api";
    /// Other sites whose pages may call, such as `https://example.org`. `*` allows all sites, but
    /// ignores the cookies of those that are not listed.
    List<String> origins = {};
    /// How many calls, reads and new subscriptions each caller may make in a second. It may send
    /// as many inputs besides.
    std::int64_t rate = 100;
    /// How many subscriptions each caller may have.
    std::int64_t max_subscriptions = 256;
    /// How many bytes the values that are kept for viewers may have together.
    std::int64_t view_memory = 256 * 1024 * 1024;
};

/// Returns the viewers of the running grain by their ids, in the order in which they have joined.
/// The grain must be a room; see docs/internals/api.md. Takes constant time, and panics outside a
/// grain's own code.
JANUS_NEEDS_API HashMap<String, Caller> grain_viewers();

namespace detail {

JANUS_NEEDS_API Task<HttpResponse> serve_api(HttpRequest request,
                                             std::span<ApiType const* const> types,
                                             HttpIdentify identify, HttpApiOptions options);

} // namespace detail

/// Responds to a call, a read or a WebSocket handshake for one of the classes `Grains`, and with
/// status 404 to any other request. Every failure becomes a response. Await it in an HTTP handler.
template <class... Grains>
Task<HttpResponse> http_api(HttpRequest request, HttpIdentify identify, HttpApiOptions options = {})
{
    static std::array<detail::ApiType const*, sizeof...(Grains)> const types{
        &api_table<Grains>::type()...};
    return detail::serve_api(std::move(request), detail::span_of(types), std::move(identify),
                             std::move(options));
}

} // namespace janus
