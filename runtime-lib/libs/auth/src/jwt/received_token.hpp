#pragma once
// The checks of a token. Its errors quote nothing from the token, because they reach logs.

#include "jwt/token_key.hpp"

namespace janus::detail {

/// What a token must say, apart from having a valid signature.
struct TokenRules {
    String issuer;
    String audience;
    String kind;
    Duration leeway;
};

[[noreturn]] inline void refuse_token(std::string const& problem)
{
    throw JwtError{JwtError::Invalid{problem}};
}

class ReceivedToken {
public:
    /// Limits the work for one token. Servers accept far less in a header.
    static constexpr std::int64_t max_bytes = 64 * 1024;

    /// Splits the token and checks its header. Throws `Invalid`.
    explicit ReceivedToken(String const& text);

    /// Returns why none of the keys has signed the token, or an empty string if one has.
    std::string signature_problem(List<JwtKey> const& keys) const;
    /// Checks and returns the claims of a token whose signature is valid. Throws `Invalid` or
    /// `Expired`.
    JwtClaims accept(TokenRules const& rules) const;

private:
    String signed_text_;
    JsonValue header_;
    Bytes payload_;
    Bytes signature_;
    TokenAlgorithm const* algorithm_ = nullptr;
};

} // namespace janus::detail
