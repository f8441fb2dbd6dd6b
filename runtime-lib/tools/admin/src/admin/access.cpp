#include "admin/access.hpp"

#include <janus/encoding.hpp>

#include "admin/api_error.hpp"
#include "http/authority.hpp"
#include "transport/ip_address.hpp"

namespace janus::detail {

namespace {

// Browsers send Sec-Fetch-Site only to HTTPS and to this machine. Elsewhere the origin decides,
// which they send with every cross-origin request whose response a page can read, and every POST.
bool is_from_another_site(HttpRequest const& request)
{
    if (Option<String> const site = request.header("sec-fetch-site")) {
        return *site != "same-origin" && *site != "none";
    }
    Option<String> const origin = request.header("origin");
    String const host = request.header("host").unwrap_or("");
    return origin.is_some() && *origin != String("http://") + host &&
           *origin != String("https://") + host;
}

// With DNS rebinding, a foreign page reaches this port under the page's own host name.
bool may_be_rebound(HttpRequest const& request)
{
    String const host = request.header("host").unwrap_or("");
    std::optional<Authority> const authority = parse_authority(host.view());
    return !authority || (authority->host != "localhost" && !IpAddress::parse(authority->host));
}

// Comparing digests hides the length of the token too.
bool carries_token(String const& authorization, std::string const& token)
{
    constexpr std::string_view scheme = "bearer ";
    return authorization.to_ascii_lowercase().view().starts_with(scheme) &&
           crypto_equal(crypto_sha256(String(authorization.view().substr(scheme.size()))),
                        crypto_sha256(String(token)));
}

} // namespace

AccessLevel check_access(HttpRequest const& request, std::string const& token, AccessLevel needed)
{
    if (is_from_another_site(request)) {
        throw ApiError(ApiError::forbidden, "requests from the pages of other sites are refused");
    }
    Option<String> const authorization = request.header("authorization");
    if (authorization.is_none() && needed == AccessLevel::counts && !may_be_rebound(request)) {
        return AccessLevel::counts;
    }
    if (token.empty()) {
        throw ApiError(ApiError::unauthorized,
                       "this needs a token, and the node has none; start it with --admin-token");
    }
    if (authorization.is_none()) {
        throw ApiError(ApiError::unauthorized, "this needs the admin token, in the header "
                                               "`Authorization: Bearer TOKEN`");
    }
    if (!carries_token(*authorization, token)) {
        throw ApiError(ApiError::unauthorized, "the admin token is wrong");
    }
    return AccessLevel::everything;
}

} // namespace janus::detail
