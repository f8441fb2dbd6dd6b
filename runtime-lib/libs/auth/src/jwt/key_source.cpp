#include "jwt/key_source.hpp"

#include <fmt/format.h>

#include "http/client.hpp"

namespace janus::detail {

namespace {

// The download must end before an `ask` with the default timeout of five seconds does.
constexpr std::int64_t key_download_ms = 4'000;
// Real sets have a few keys of about 2 KiB each. A token without `kid` is tried with all keys.
constexpr std::size_t max_document_bytes = 1024 * 1024;
constexpr std::int64_t max_published_keys = 100;

// Anyone on the path of plain HTTP could replace the keys.
bool is_safe_for_keys(String const& url, bool allows_loopback)
{
    Url const place = url_parse(url).unwrap_or(Url());
    return place.scheme == "https" ||
           (place.scheme == "http" && allows_loopback && is_loopback_name(place.host));
}

// The user and the query of the URL are left out, because they may hold a password.
[[noreturn]] void fail_download(String const& url, std::string_view problem)
{
    Url const place = url_parse(url).unwrap_or(Url());
    throw JwtError{JwtError::Unavailable{
        fmt::format("{}{}: {}", origin_of(place), place.path.view(), problem)}};
}

// Redirects are not followed, so that keys come only from a URL that has been checked.
Task<std::string> download_document(String url, String tls, Deadline deadline)
{
    HashMap<String, String> headers;
    headers.set("accept", "application/json, application/jwk-set+json");
    ClientExchange exchange("GET", url, headers, tls);
    exchange.deadline = deadline;
    exchange.belongs_to_caller = false; // All callers of the node may be waiting for these keys.
    auto connecting = exchange.connect(false);
    co_await connecting;
    auto beginning = exchange.read_head();
    HttpResponse const response = co_await beginning;
    if (response.status != 200) {
        fail_because(fmt::format("the status is {}", response.status));
    }
    std::string body;
    while (body.size() <= max_document_bytes) {
        auto reading = exchange.read_part();
        std::string const part = co_await reading;
        if (part.empty()) {
            co_return body;
        }
        body += part;
    }
    fail_because(fmt::format("the response has more than {} bytes", max_document_bytes));
}

Task<JsonValue> download_json(String url, String tls, Deadline deadline)
{
    auto downloading = as_result(download_document(url, tls, deadline));
    Result<std::string, NetError> const body = co_await downloading;
    if (body.is_error()) {
        fail_download(url, body.error().message());
    }
    auto const document = JsonValue::parse(*body);
    if (document.is_error()) {
        fail_download(url, "the response is not JSON");
    }
    co_return *document;
}

Task<String> discover_jwks(KeySource source, Deadline deadline)
{
    String const url = source.issuer.strip_suffix("/").unwrap_or(source.issuer) +
                       "/.well-known/openid-configuration";
    auto downloading = download_json(url, source.options.tls, deadline);
    JsonValue const document = co_await downloading;
    if (string_member(document, "issuer") != source.issuer) {
        fail_download(url, "its `issuer` is another name; even a final slash must be the same");
    }
    String const found = string_member(document, "jwks_uri");
    if (!is_safe_for_keys(found, !is_safe_for_keys(url, false))) {
        fail_download(url, "its `jwks_uri` is not an https URL");
    }
    co_return found;
}

// Throws `BadSetup` if the key must be ignored.
JwtKey published_key(JsonValue const& jwk, List<String> const& algorithms)
{
    if (jwk.get("d") || jwk.get("k")) {
        refuse_setup("its secret part is published, so anyone could sign with it");
    }
    JwtKeyOptions options;
    if (string_member(jwk, "kty") == "RSA" && !jwk.get("alg")) {
        auto const first = std::ranges::find_if(algorithms, [](String const& name) {
            return find_token_algorithm(name)->key_type == "RSA";
        });
        options.algorithm = first == algorithms.end() ? String() : *first;
    }
    JwtKey const key = key_from_jwk(jwk, options);
    if (!algorithms.is_empty() && std::ranges::none_of(algorithms, [&](String const& name) {
            return key.material().is_for(*find_token_algorithm(name));
        })) {
        refuse_setup(fmt::format("{} is not in `algorithms`", key.algorithm().view()));
    }
    return key;
}

} // namespace

void KeySource::check() const
{
    if (!is_safe_for_keys(options.jwks.is_empty() ? issuer : options.jwks, true)) {
        refuse_setup(
            fmt::format("{} must be an https URL, or an http URL of localhost",
                        options.jwks.is_empty() ? "without `jwks`, the issuer's name" : "`jwks`"));
    }
    for (String const& name : options.algorithms) {
        TokenAlgorithm const* const algorithm = find_token_algorithm(name);
        if (algorithm == nullptr || algorithm->key_type == "oct") {
            refuse_setup(fmt::format("'{}' is not an algorithm with public keys; write, for "
                                     "example, RS256, PS256, ES256 or EdDSA",
                                     name.view()));
        }
    }
}

Task<List<JwtKey>> download_keys(KeySource source)
{
    Deadline const deadline = deadline_in(key_download_ms);
    String url = source.options.jwks;
    if (url.is_empty()) {
        auto discovering = discover_jwks(source, deadline);
        url = co_await discovering;
    }
    auto downloading = download_json(url, source.options.tls, deadline);
    JsonValue const document = co_await downloading;
    auto const published = document.get("keys").unwrap_or(JsonValue()).as_array();
    if (!published || published->len() > max_published_keys) {
        fail_download(url, fmt::format("the response is not a JWK Set of at most {} keys",
                                       max_published_keys));
    }
    List<JwtKey> keys;
    String problem = "its set is empty";
    for (JsonValue const& jwk : *published) {
        try {
            keys.push(published_key(jwk, source.options.algorithms));
        } catch (JwtError const& error) {
            problem = error.message();
        }
    }
    // An empty set is not a failure, because the earlier keys would then stay in use.
    if (keys.is_empty()) {
        current_cell().runtime->warn(fmt::format("jwt: {} has no usable key: {}",
                                                 origin_of(*url_parse(url)), problem.view()));
    }
    co_return keys;
}

} // namespace janus::detail
