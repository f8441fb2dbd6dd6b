#include "http/origin.hpp"

#include <fmt/format.h>

#include "http/authority.hpp"

namespace janus::detail {

namespace {

// The word of an unknown proxy is enough to refuse a page, but not to admit one.
bool claims_tls(HttpRequest const& request)
{
    String const claims = request.header("x-forwarded-proto").unwrap_or("") +
                          request.header("forwarded").unwrap_or("");
    return claims.to_ascii_lowercase().contains("https");
}

} // namespace

std::string origin_of(Url const& url)
{
    String const host = url.host.contains(":") ? String("[") + url.host + "]" : url.host;
    std::int64_t const usual_port = url.scheme == "https" ? 443 : url.scheme == "http" ? 80 : 0;
    return fmt::format("{}://{}{}", url.scheme.view(), host.to_ascii_lowercase().view(),
                       url.port == usual_port ? "" : fmt::format(":{}", url.port));
}

Option<String> parse_origin(String const& text)
{
    Url const url = url_parse(text).unwrap_or(Url());
    if (url.host.is_empty() || url.host.contains("*") || url.path.len() > 1 ||
        !(url.user + url.query + url.fragment).is_empty()) {
        return none;
    }
    return String(origin_of(url));
}

bool is_same_origin(HttpRequest const& request, String const& origin)
{
    List<String> const parts = origin.to_ascii_lowercase().split("://");
    if (parts.len() != 2) {
        return false;
    }
    bool const is_secure = parts[0] == "https";
    String const& scheme = request.scheme;
    if (scheme.is_empty() ? !is_secure && claims_tls(request)
                          : is_secure != (scheme == "https" || scheme == "wss")) {
        return false;
    }
    String const page_host = parts[1];
    String const own_host = request.forwarded_host.is_empty() ? request.header("host").unwrap_or("")
                                                              : request.forwarded_host;
    std::optional<Authority> const page = parse_authority(page_host);
    std::optional<Authority> const own = parse_authority(own_host);
    auto const port_of = [is_secure](Authority const& site) {
        return !site.port.empty() ? site.port : is_secure ? "443" : "80";
    };
    return page && own && String(page->host).eq_ignore_ascii_case(own->host) &&
           port_of(*page) == port_of(*own);
}

bool is_loopback_name(String const& host)
{
    return host.eq_ignore_ascii_case("localhost") || host == "127.0.0.1" || host == "::1";
}

} // namespace janus::detail
