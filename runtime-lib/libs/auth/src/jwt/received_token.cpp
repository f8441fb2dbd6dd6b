#include "jwt/received_token.hpp"

#include <cmath>

#include <fmt/format.h>

#include <janus/process.hpp>

#include "jwt/signature.hpp"

namespace janus::detail {

namespace {

// Accepts only the one canonical spelling of the bytes.
Bytes decode_token_part(String const& text, std::string_view name)
{
    Bytes const bytes = base64_decode(text).unwrap_or(Bytes());
    if (base64_encode(bytes, true) != text) {
        refuse_token(fmt::format("its {} is not base64url without padding", name));
    }
    return bytes;
}

JsonValue parse_token_part(Bytes const& bytes, std::string_view name)
{
    JsonValue const object = JsonValue::parse(bytes.view()).unwrap_or(JsonValue());
    if (object.kind() != "object" || !String(bytes.view()).is_valid_utf8()) {
        refuse_token(fmt::format("its {} is not a JSON object in UTF-8", name));
    }
    return object;
}

Option<String> optional_string(JsonValue const& object, char const* name)
{
    Option<JsonValue> const member = object.get(name);
    if (member && !member->as_string()) {
        refuse_token(fmt::format("its `{}` is not a string", name));
    }
    return member ? member->as_string() : Option<String>();
}

Option<Timestamp> optional_time(JsonValue const& claims, char const* name)
{
    constexpr double max_ms = 253'402'300'799'999; // the end of the year 9999
    Option<JsonValue> const member = claims.get(name);
    if (!member) {
        return none;
    }
    Option<double> const time = member->as_number();
    if (!time || !std::isfinite(*time)) {
        refuse_token(fmt::format("its `{}` is not a number of seconds", name));
    }
    return Timestamp::from_milliseconds(
        static_cast<std::int64_t>(std::clamp(*time * 1'000, 0.0, max_ms)));
}

// A `typ` is a media type, whose case and prefix do not matter (RFC 7515, section 4.1.9).
String short_media_type(String const& type)
{
    String const lower = type.to_ascii_lowercase();
    return lower.strip_prefix("application/").unwrap_or(lower);
}

void check_kind(JsonValue const& header, String const& wanted)
{
    String const kind = short_media_type(optional_string(header, "typ").unwrap_or("JWT"));
    if (wanted.is_empty() ? kind != "jwt" && kind != "at+jwt" : kind != short_media_type(wanted)) {
        refuse_token(fmt::format("it has another purpose, because its `typ` is not {}",
                                 wanted.is_empty() ? "JWT or at+jwt" : wanted.view()));
    }
}

bool has_audience(JsonValue const& claims, String const& wanted)
{
    auto const is_wanted = [&](JsonValue const& one) {
        return one.as_string() == Option<String>(wanted);
    };
    JsonValue const audience = claims.get("aud").unwrap_or(JsonValue());
    Option<List<JsonValue>> const several = audience.as_array();
    return several ? std::ranges::any_of(*several, is_wanted) : is_wanted(audience);
}

} // namespace

ReceivedToken::ReceivedToken(String const& text)
{
    if (text.len() > max_bytes) {
        refuse_token(fmt::format("it has more than {} bytes", max_bytes));
    }
    List<String> const parts = text.splitn(4, ".");
    if (parts.len() != 3) {
        refuse_token("it does not have the three parts of a signed JWT; opaque and encrypted "
                     "tokens are not supported");
    }
    header_ = parse_token_part(decode_token_part(parts[0], "header"), "header");
    payload_ = decode_token_part(parts[1], "payload");
    signature_ = decode_token_part(parts[2], "signature");
    signed_text_ = parts[0] + "." + parts[1];
    algorithm_ = find_token_algorithm(string_member(header_, "alg"));
    if (algorithm_ == nullptr) {
        refuse_token("its `alg` is not a supported signature algorithm");
    }
    for (char const* const name : {"crit", "zip", "enc", "b64"}) {
        if (header_.get(name)) {
            refuse_token(fmt::format("its header has `{}`, which is not supported", name));
        }
    }
    if (short_media_type(string_member(header_, "cty")) == "jwt") {
        refuse_token("its `cty` announces a nested token, which is not supported");
    }
}

std::string ReceivedToken::signature_problem(List<JwtKey> const& keys) const
{
    Option<String> const id = optional_string(header_, "kid");
    TokenKey const* closest = nullptr;
    for (JwtKey const& handle : keys) {
        TokenKey const& key = handle.material();
        if (id && key.has_chosen_id && key.id != *id) {
            continue;
        }
        bool const fits = key.is_for(*algorithm_);
        if (fits && is_signed_by(key, signed_text_, signature_.view())) {
            return {};
        }
        if (fits || closest == nullptr) {
            closest = &key;
        }
    }
    if (closest == nullptr) {
        return "its `kid` names none of the issuer's accepted keys";
    }
    return closest->is_for(*algorithm_)
               ? "its signature was not made with a key of the issuer"
               : fmt::format("its `alg` is {}, but the issuer's key is for {}", algorithm_->name,
                             closest->algorithm->name);
}

JwtClaims ReceivedToken::accept(TokenRules const& rules) const
{
    check_kind(header_, rules.kind);
    JsonValue const claims = parse_token_part(payload_, "payload");
    if (optional_string(claims, "iss") != Option<String>(rules.issuer)) {
        refuse_token(fmt::format("its issuer, `iss`, is not '{}'", rules.issuer.view()));
    }
    if (!has_audience(claims, rules.audience)) {
        refuse_token(fmt::format("its audience, `aud`, does not name '{}'", rules.audience.view()));
    }
    String const subject = optional_string(claims, "sub").unwrap_or("");
    Option<Timestamp> const expires = optional_time(claims, "exp");
    if (!expires) {
        refuse_token("it has no `exp`, and so would never expire");
    }
    Timestamp const time = now();
    if (optional_time(claims, "nbf").unwrap_or(Timestamp()) > time + rules.leeway) {
        refuse_token("it is not valid yet, according to its `nbf`");
    }
    if (*expires <= time - rules.leeway) {
        throw JwtError{JwtError::Expired{}};
    }
    return {subject, rules.issuer, *expires, claims};
}

} // namespace janus::detail
