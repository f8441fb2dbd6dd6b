#include "http/origin.hpp"

#include <fmt/format.h>

namespace janus::detail {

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

bool is_loopback_name(String const& host)
{
    return host.eq_ignore_ascii_case("localhost") || host == "127.0.0.1" || host == "::1";
}

} // namespace janus::detail
