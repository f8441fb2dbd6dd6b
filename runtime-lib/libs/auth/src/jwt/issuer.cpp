// Issuers, their claims and their errors.

#include <variant>

#include <fmt/format.h>

#include <janus/detail/wire/error_codec.hpp>
#include <janus/process.hpp>

#include "actor/cold_state.hpp"
#include "jwt/key_cache.hpp"
#include "jwt/seeded_library.hpp"
#include "jwt/signature.hpp"

namespace janus {

namespace detail {

struct TokenIssuer {
    TokenRules rules;
    std::variant<List<JwtKey>, KeySource> keys;
    Duration lifetime = {};
};

namespace {

using Verified = Result<JwtClaims, JwtError>;

// A WebSocket of `http_api` learns from this how long the result of its `identify` holds.
void record_expiry(Timestamp expiry)
{
    Cell const* const cell = current().cell;
    if (cell != nullptr && cell->cold_state != nullptr && cell->cold_state->token_expiry) {
        cell->cold_state->token_expiry = std::min(*cell->cold_state->token_expiry, expiry);
    }
}

Task<Verified> verify_token(std::shared_ptr<TokenIssuer const> issuer, Option<String> text,
                            bool needs_subject)
{
    if (!text) {
        co_return JwtError{JwtError::Missing{}};
    }
    try {
        ReceivedToken const token(*text);
        std::string problem;
        if (auto const* const source = std::get_if<KeySource>(&issuer->keys)) {
            auto checking = check_with_remote_keys(*source, token);
            problem = co_await checking;
        } else {
            problem = token.signature_problem(std::get<List<JwtKey>>(issuer->keys));
        }
        if (!problem.empty()) {
            refuse_token(problem);
        }
        JwtClaims const claims = token.accept(issuer->rules);
        if (needs_subject && claims.subject.is_empty()) {
            refuse_token("it has no `sub`, and so identifies no caller");
        }
        record_expiry(claims.expires + issuer->rules.leeway);
        co_return claims;
    } catch (JwtError const& error) {
        co_return error;
    }
}

[[noreturn]] void refuse_to_sign(std::string const& reason)
{
    panic("", "cannot sign a token: " + reason, {});
}

String token_payload(TokenIssuer const& issuer, String const& subject, String const& claims)
{
    // JSON would replace the invalid bytes, and the token would then name another user.
    if (!subject.is_valid_utf8()) {
        refuse_to_sign("the subject is not valid UTF-8");
    }
    auto const further = json_parse(claims).unwrap_or(JsonValue()).as_object();
    if (!further) {
        refuse_to_sign("the claims must be a struct or a map");
    }
    Timestamp const time = now();
    HashMap<String, JsonValue> all{{"iss", to_json(issuer.rules.issuer)},
                                   {"sub", to_json(subject)},
                                   {"aud", to_json(issuer.rules.audience)},
                                   {"iat", to_json(time.seconds())},
                                   {"exp", to_json((time + issuer.lifetime).seconds())}};
    for (auto const& [name, value] : *further) {
        if (all.contains(name)) {
            refuse_to_sign(
                fmt::format("the issuer sets `{}`, so leave it out of the claims", name.view()));
        }
        all.set(name, value);
    }
    return json_stringify(all);
}

} // namespace

} // namespace detail

constinit ErrorCodec const type_info<JwtError>::codec = error_codec<JwtError>();
template Error detail::declared_error(JwtError const&);

String JwtError::message() const
{
    switch (which(*this)) {
    case Case::Missing:
        return "the request has no token";
    case Case::Expired:
        return "the token has expired, according to its `exp`";
    case Case::Invalid:
        return String("the token is invalid: ") + as<Invalid>(*this).problem;
    case Case::Unavailable:
        return String("cannot fetch the issuer's keys from ") + as<Unavailable>(*this).problem;
    case Case::BadSetup:
        break;
    }
    return as<BadSetup>(*this).problem;
}

HttpResponse JwtError::response() const
{
    if (which(*this) == Case::BadSetup) {
        return http_response(500);
    }
    if (which(*this) == Case::Unavailable) {
        return http_response(503, "the token cannot be verified now")
            .with_header("retry-after", "1");
    }
    return http_response(401, message())
        .with_header("www-authenticate",
                     which(*this) == Case::Missing ? "Bearer" : "Bearer error=\"invalid_token\"");
}

bool JwtClaims::has_scope(String const& scope) const
{
    return !scope.is_empty() && detail::string_member(all, "scope").split(" ").contains(scope);
}

std::shared_ptr<detail::TokenIssuer const> const& JwtIssuer::issuer() const
{
    if (issuer_ == nullptr) {
        panic("", "this jwt.Issuer is empty; create it with jwt.issuer or jwt.remote_issuer", {});
    }
    return issuer_;
}

String JwtIssuer::sign(String const& subject) const
{
    return sign_json(subject, "{}");
}

String JwtIssuer::sign_json(String const& subject, String const& claims) const
{
    auto const* const keys = std::get_if<List<JwtKey>>(&issuer()->keys);
    if (keys == nullptr || keys->is_empty() || !(*keys)[0].material().can_sign) {
        detail::refuse_to_sign("the first key of jwt.issuer must be a private key or a secret");
    }
    detail::TokenKey const& key = (*keys)[0].material();
    String const& kind = issuer_->rules.kind;
    HashMap<String, String> header{{"alg", String(key.algorithm->name)},
                                   {"typ", kind.is_empty() ? String("JWT") : kind}};
    if (!key.id.is_empty()) {
        header.set("kid", key.id);
    }
    String const text = base64_encode(json_stringify(header), true) + "." +
                        base64_encode(detail::token_payload(*issuer_, subject, claims), true);
    Bytes const signature(detail::make_signature(key, text, detail::library_for_signing()));
    if (signature.is_empty()) {
        detail::refuse_to_sign("an OpenSSL call failed; check the OpenSSL configuration");
    }
    String const token = text + "." + base64_encode(signature, true);
    if (token.len() > detail::ReceivedToken::max_bytes) {
        detail::refuse_to_sign(
            fmt::format("it would have more than {} bytes", detail::ReceivedToken::max_bytes));
    }
    return token;
}

Task<detail::Verified> JwtIssuer::verify(String const& token) const
{
    return detail::verify_token(issuer(), token, false);
}

Task<detail::Verified> JwtIssuer::identify(HttpRequest const& request, String const& cookie) const
{
    Option<String> const bearer = request.bearer();
    return detail::verify_token(
        issuer(), bearer || cookie.is_empty() ? bearer : request.cookie(cookie), true);
}

JsonValue JwtIssuer::jwks() const
{
    auto const* const keys = std::get_if<List<JwtKey>>(&issuer()->keys);
    if (keys == nullptr) {
        panic("", "a remote issuer publishes its keys itself", {});
    }
    List<HashMap<String, String>> published;
    for (JwtKey const& key : *keys) {
        if (HashMap<String, String> jwk = key.material().public_jwk; !jwk.is_empty()) {
            jwk.set("use", "sig");
            jwk.set("alg", key.algorithm());
            jwk.set("kid", key.id());
            published.push(jwk);
        }
    }
    return *json_parse(String("{\"keys\":") + json_stringify(published) + "}");
}

JwtIssuer jwt_issuer(String const& name, List<JwtKey> const& keys, JwtIssuerOptions options)
{
    String const audience = options.audience.is_empty() ? name : options.audience;
    return JwtIssuer(std::make_shared<detail::TokenIssuer>(detail::TokenIssuer{
        {name, audience, options.kind, options.leeway}, keys, options.lifetime}));
}

Result<JwtIssuer, JwtError> jwt_remote_issuer(String const& name, String const& audience,
                                              JwtRemoteOptions options)
try {
    if (audience.is_empty()) {
        detail::refuse_setup("the audience is empty; pass the issuer's name for this service");
    }
    detail::KeySource const source{name, options};
    source.check();
    return JwtIssuer(std::make_shared<detail::TokenIssuer>(
        detail::TokenIssuer{{name, audience, options.kind, options.leeway}, source}));
} catch (JwtError const& error) {
    return error;
}

} // namespace janus
