#pragma once
// A request of a client whose body is in memory, so that it can be sent again after a redirect.

#include "http/message_writer.hpp"

namespace janus::detail {

struct WholeRequest {
    String method;
    String url;
    HashMap<String, String> headers;
    String body;
    String tls;

    /// Turns this request into the one that a redirect asks for. Returns false if the response is
    /// not a redirect that is safe to follow.
    bool follow(HttpResponse const& response)
    {
        Option<String> const location = response.header("location");
        std::int64_t const status = response.status;
        // Another method would either lose its body, or take its effect to a place that the program
        // has not chosen.
        if (!location || status < 301 || status > 308 || (status > 303 && status < 307) ||
            (method != "GET" && method != "HEAD")) {
            return false;
        }
        String const target = url_join(url, location->replace(" ", "%20")).unwrap_or(String());
        Url const from = url_parse(url).unwrap_or(Url());
        Url const to = url_parse(target).unwrap_or(Url());
        if (std::tie(from.scheme, from.host, from.port) != std::tie(to.scheme, to.host, to.port)) {
            // A folder of certificates may hold the client's own identity.
            bool const has_own_certificates = !tls.is_empty() && tls != "system";
            if (has_own_certificates || (from.scheme == "https" && to.scheme != "https")) {
                return false;
            }
            drop_private_parts();
        }
        url = target;
        return true;
    }

    /// Keeps only the headers that are known to be no credentials.
    void drop_private_parts()
    {
        String const harmless = "accept,accept-encoding,accept-language,cache-control,"
                                "if-modified-since,if-none-match,if-range,last-event-id,range,"
                                "user-agent";
        for (String const& name : headers.keys()) {
            if (!has_token(harmless, name)) {
                headers.remove(name);
            }
        }
        body = String();
    }
};

} // namespace janus::detail
