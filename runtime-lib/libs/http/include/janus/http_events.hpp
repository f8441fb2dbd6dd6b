#pragma once
// A client for server-sent events. Await the tasks in an actor, a task or `main`.

#include <janus/http.hpp>

namespace janus {

namespace detail {
class EventSubscription;
}

/// A server-sent event. Its strings are valid UTF-8.
struct HttpEvent {
    String name; ///< `message` if the server has named none.
    String data; ///< The data lines, joined with line feeds.
    String id;   ///< The latest id that the server has sent, or empty.

    friend bool operator==(HttpEvent const&, HttpEvent const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("data", data);
        archive& boost::serialization::make_nvp("id", id);
    }
};

template <> struct type_info<HttpEvent> {
    static constexpr std::string_view name = "HttpEvent";
    static constexpr bool may_skip_defaults = true;
};

/// A handle of a stream of events, which one task may read at a time. The connection is closed when
/// the last copy is destroyed.
class HttpEventSource {
public:
    /// Creates a handle whose reads fail with `BadUrl`.
    HttpEventSource() = default;
    /// Used by the runtime.
    explicit HttpEventSource(std::shared_ptr<detail::EventSubscription> subscription)
        : subscription_(std::move(subscription))
    {}

    /// Yields the next event, or null at the end of the stream. Once it has failed, it keeps
    /// failing.
    NetTask<Option<HttpEvent>> next() const;

    /// Returns the text that `println` shows.
    String to_text() const { return "EventSource"; }
    friend bool operator==(HttpEventSource const&, HttpEventSource const&) = default;

private:
    std::shared_ptr<detail::EventSubscription> subscription_;
};

/// The settings of `http_subscribe`.
struct HttpSubscribeOptions {
    /// The method of the request.
    String method = "GET";
    /// Additional headers.
    HashMap<String, String> headers = {};
    /// The body of the request.
    String body = {};
    /// The id after which the server should continue, or empty.
    String last_id = {};
    /// Whether the request is repeated when the stream ends or breaks, until the status is 204.
    bool reconnect = false;
    /// An event with more bytes than this is an error.
    std::int64_t max_event = default_max_message;
    /// For how long the server may be silent. Zero means no limit.
    Duration idle = seconds(60);
    /// The time limit for connecting and for the head of the response.
    Duration timeout = seconds(30);
    /// A folder of certificates, or `system` to trust the operating system's authorities.
    String tls = "system";
};

/// Requests a stream of events, and follows redirects. Fails like `http_request`, and with `Failed`
/// if the response is neither an event stream nor has the status 204.
JANUS_NEEDS_NET NetTask<HttpEventSource> http_subscribe(String url,
                                                        HttpSubscribeOptions options = {});

} // namespace janus
