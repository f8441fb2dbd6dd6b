#pragma once
// Functions that take an HTTP handler: wrappers, CORS and stand-ins for other services.

#include <janus/http.hpp>

namespace janus {

/// A function that responds to a request, and may call the wrapped handler to do so.
using HttpWrapper = Function<Task<Result<HttpResponse, Error>>(HttpRequest, HttpHandler)>;

/// Returns a handler that calls `wrapper` with each request and with `handler`.
JANUS_NEEDS_NET HttpHandler http_wrap(HttpHandler handler, HttpWrapper wrapper);

/// The settings of `http_cors`.
struct HttpCorsOptions {
    /// The methods that a preflight request may ask for, or empty for all.
    List<String> methods = {};
    /// The headers that a preflight request may ask for, or empty for all.
    List<String> headers = {};
    /// The headers of a response that a page may read, besides the basic ones.
    List<String> expose = {};
    /// Whether a page may read the responses to requests with cookies.
    bool credentials = false;
    /// For how long a browser may remember the response to a preflight request.
    Duration max_age = seconds(600);
};

/// Returns a handler that lets the pages of `origins` call `handler`; `*` allows all pages. It
/// responds to preflight requests itself, and turns failures into responses as a server does.
/// Panics if an origin is malformed, or if `*` is combined with credentials.
JANUS_NEEDS_NET HttpHandler http_cors(HttpHandler handler, List<String> const& origins,
                                      HttpCorsOptions options = {},
                                      std::source_location where = std::source_location::current());

/// Sends all later requests for the origin to `handler`, from this node and from the other nodes of
/// a simulation. The handler runs in tasks of the caller, on its strand. After the caller has
/// ended, such requests fail. Panics if the origin is malformed.
JANUS_NEEDS_NET Task<> http_stand_in(String origin, HttpHandler handler,
                                     std::source_location where = std::source_location::current());

} // namespace janus
