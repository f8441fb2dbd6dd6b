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

    // Turns this request into the one that a redirect asks for. Returns false if the response is
    // not a redirect.
    bool follow(HttpResponse const& response)
    {
        Option<String> const location = response.header("location");
        std::int64_t const status = response.status;
        if (!location || status < 301 || status > 308 || (status > 303 && status < 307)) {
            return false;
        }
        Url const from = url_parse(url).unwrap_or(Url());
        url = url_join(url, location->replace(" ", "%20")).unwrap_or(String());
        Url const to = url_parse(url).unwrap_or(Url());
        if ((status == 303 && method != "HEAD") || (status < 303 && method == "POST")) {
            method = "GET";
            body = String();
            drop_headers("content-type");
        }
        if (std::tie(from.scheme, from.host, from.port) != std::tie(to.scheme, to.host, to.port)) {
            drop_headers("authorization,proxy-authorization,cookie,host");
        }
        return true;
    }

    void drop_headers(String const& names)
    {
        for (String const& name : headers.keys()) {
            if (has_token(names, name)) {
                headers.remove(name);
            }
        }
    }
};

} // namespace janus::detail
