#pragma once
// The keys, signatures and checks of JSON Web Tokens. Inside this component, functions throw
// JwtError, and the public ones turn it into a result.

#include <span>

#include <openssl/evp.h>
#include <openssl/types.h>

#include <janus/jwt.hpp>

namespace janus::detail {

// -- the keys and algorithms of JSON Web Signatures (RFC 7518)

/// Returns a member of a JSON object, or an empty string if it is absent or is not a string.
inline String string_member(JsonValue const& object, String const& name)
{
    return object.get(name).unwrap_or(JsonValue()).as_string().unwrap_or("");
}

/// A signature algorithm. `name` is the `alg` of a token.
struct TokenAlgorithm {
    std::string_view name;
    std::string_view key_type; // the `kty` of a JWK
    char const* digest;        // null if the algorithm has its own
    int bytes = 0;             // of an HMAC, or of a coordinate of the curve
    std::string_view curve = {};
};

/// Returns the algorithm with exactly this name, or null.
TokenAlgorithm const* find_token_algorithm(std::string_view name);

/// The immutable content of a JwtKey.
struct TokenKey {
    /// Returns whether this is the key's algorithm. EdDSA and Ed25519 are two names for one.
    bool is_for(TokenAlgorithm const& other) const
    {
        return algorithm == &other || (!other.curve.empty() && algorithm->curve == other.curve);
    }

    TokenAlgorithm const* algorithm = nullptr;
    String id;
    bool has_chosen_id = false; // Otherwise the signer may know the key by any id.
    bool can_sign = false;
    Bytes secret;                       // only for HMAC
    std::shared_ptr<EVP_PKEY> pair;     // null for HMAC
    HashMap<String, String> public_jwk; // its required members, in alphabetical order
};

[[noreturn]] inline void refuse_setup(std::string const& problem)
{
    throw JwtError{JwtError::BadSetup{problem}};
}

/// Reads a JWK. Throws `BadSetup`.
JwtKey key_from_jwk(JsonValue const& jwk, JwtKeyOptions options);

// -- signatures, in the form that they have in a token

/// In a simulation, returns a separate instance of OpenSSL whose generator is `crypto_random`.
/// ECDSA and PSS put random numbers into a signature, which a simulation must derive from its seed.
/// Outside a simulation, returns null, which selects the default instance.
OSSL_LIB_CTX* library_for_signing();

/// Returns the signature, or an empty string if OpenSSL fails. ECDSA and PSS take their random
/// numbers from `library`, which is null for OpenSSL's default.
std::string make_signature(TokenKey const& key, std::string_view text, OSSL_LIB_CTX* library);

/// Returns whether `signature` is the key's signature of the text.
bool is_signed_by(TokenKey const& key, std::string_view text, std::string_view signature);

// -- the checks of a token, whose errors quote nothing from it, because they reach logs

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

/// Checks `nbf` and `exp`, which are the only checks whose result depends on the present time.
/// Throws `Invalid` or `Expired`.
void check_token_times(JwtClaims const& claims, Duration leeway);

/// A token that is not trusted yet. Call `signature_problem` first, and then `accept`.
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
