// Checks the origin and the token of a request to the dashboard's API, and reads its parameters.
#include "admin/api_request.hpp"

#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/message/actor_traits.hpp>
#include <janus/encoding.hpp>

#include "admin/grain_json.hpp"
#include "admin/state_json.hpp"
#include "http/header_values.hpp"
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

// The module may be left out if the rest of the name is unique.
GrainType const& type_named_by_operator(GrainHost const& host, std::string const& name)
{
    if (GrainType const* const exact = find_grain_type(host, name)) {
        return *exact;
    }
    std::vector<GrainType const*> matching;
    std::vector<std::string_view> known;
    for (GrainType const* const type : host.types()) {
        known.push_back(type->name);
        if (shown_name(type->name) == name) {
            matching.push_back(type);
        }
    }
    if (matching.size() != 1) {
        throw ApiError(ApiError::not_found,
                       fmt::format("'{}' does not name one grain type; the types are {}", name,
                                   fmt::join(known, ", ")));
    }
    return *matching.front();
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

std::vector<std::string> ApiParameters::values(char const* name) const
{
    List<String> const in_query = request_.param_values(name);
    List<String> const given = in_query.is_empty() ? request_.form_values(name) : in_query;
    std::vector<std::string> all;
    for (String const& value : given) {
        all.push_back(value.to_std());
    }
    return all;
}

std::string ApiParameters::text(char const* name) const
{
    std::vector<std::string> const all = values(name);
    if (all.size() != 1) {
        throw ApiError(ApiError::bad_request,
                       fmt::format("this request needs the parameter '{}' once", name));
    }
    return all.front();
}

std::int64_t ApiParameters::number(char const* name) const
{
    std::string const digits = text(name);
    std::int64_t value = 0;
    char const* const end = digits.data() + digits.size();
    if (auto const read = std::from_chars(digits.data(), end, value);
        read.ec != std::errc() || read.ptr != end) {
        throw ApiError(ApiError::bad_request,
                       fmt::format("the parameter '{}' must be a whole number", name));
    }
    return value;
}

GrainType const& ApiParameters::grain_type(GrainHost const& host) const
{
    return type_named_by_operator(host, text("type"));
}

StoreKey ApiParameters::grain(GrainHost const& host) const
{
    GrainType const& type = grain_type(host);
    std::vector<std::string> words = values("key");
    words.insert(words.begin(), std::string(type.name));
    StoreKey const named = has("id") ? StoreKey{words.front(), schema::from_hexadecimal(text("id"))}
                                     : schema::key_of(schema_in_program(type), words);
    if (type.key_text(named.key).empty()) {
        throw ApiError(ApiError::bad_request, fmt::format("this is not a key of {}", type.name));
    }
    return named;
}

} // namespace janus::detail
