#include "api/presented_tokens.hpp"

#include <algorithm>

#include <janus/encoding.hpp>

namespace janus::detail {

PresentedTokens::PresentedTokens(HttpRequest const& request)
{
    search(request.path);
    search(request.query);
    for (auto const& [name, value] : request.headers) {
        search(value);
    }
}

// The claims of a token are the base64 of a JSON object, between two dots.
void PresentedTokens::search(String const& text)
{
    constexpr double max_seconds = 9e9; // within the range of a `Duration`
    List<String> const parts = url_decode(text).split(".");
    for (std::int64_t at = 1; at + 1 < parts.len(); ++at) {
        Bytes const claims = base64_decode(parts[at]).unwrap_or(Bytes());
        Option<JsonValue> const claim =
            JsonValue::parse(claims.view()).unwrap_or(JsonValue()).get("exp");
        double const expiry = claim.unwrap_or(JsonValue()).as_number().unwrap_or(0);
        if (expiry > 0 && expiry < max_seconds) {
            // Whole seconds keep forged tokens from causing more than one check a second.
            expiries_.push_back(Timestamp() + seconds(static_cast<std::int64_t>(expiry)));
        }
    }
}

// The verifier's leeway is unknown, so each second after an expiry is a candidate too.
Option<Timestamp> PresentedTokens::next_expiry(Timestamp time) const
{
    constexpr Duration max_leeway = minutes(5);
    Option<Timestamp> first;
    for (Timestamp const expiry : expiries_) {
        if (time < expiry + max_leeway) {
            Timestamp const next =
                time < expiry ? expiry : expiry + seconds((time - expiry).seconds() + 1);
            first = std::min(next, first.unwrap_or(next));
        }
    }
    return first;
}

} // namespace janus::detail
