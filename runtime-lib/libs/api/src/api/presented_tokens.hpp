#pragma once
// A socket learns when a token expires from the verification itself, but only if `identify` does
// that in its own actor. PresentedTokens covers a task, another actor, another node and a cache.

#include <vector>

#include <janus/http.hpp>

namespace janus::detail {

/// The expiries that the JSON Web Tokens in a request claim. They are not verified, so they may
/// only make the result of `identify` end earlier.
class PresentedTokens {
public:
    PresentedTokens() = default;
    /// Searches the path, the query and the headers.
    explicit PresentedTokens(HttpRequest const& request);

    /// Returns the first moment after `time` at which a verifier may begin to refuse a token.
    Option<Timestamp> next_expiry(Timestamp time) const;

private:
    void search(String const& text);

    std::vector<Timestamp> expiries_;
};

} // namespace janus::detail
