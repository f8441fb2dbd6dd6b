#pragma once
// The keys and algorithms of JSON Web Signatures (RFC 7518). Inside this component, functions throw
// JwtError, and the public ones turn it into a result.

#include <span>

#include <openssl/err.h>
#include <openssl/evp.h>

#include <janus/jwt.hpp>

namespace janus::detail {

template <auto free> struct OpensslDeleter {
    template <class T> void operator()(T* object) const { free(object); }
};
template <class T, auto free> using OpensslPointer = std::unique_ptr<T, OpensslDeleter<free>>;

/// Empties this thread's queue of OpenSSL errors at the end of a scope, because TLS would take them
/// for its own.
struct OpensslErrorScope {
    ~OpensslErrorScope() { ERR_clear_error(); }
};

inline unsigned char const* unsigned_bytes(std::string_view bytes)
{
    return reinterpret_cast<unsigned char const*>(bytes.data());
}

/// Returns a member of a JSON object, or an empty string if it is absent or is not a string.
inline String string_member(JsonValue const& object, String const& name)
{
    return object.get(name).unwrap_or(JsonValue()).as_string().unwrap_or("");
}

struct TokenAlgorithm {
    std::string_view name;
    std::string_view key_type; // the `kty` of a JWK
    char const* digest;        // null if the algorithm has its own
    int bytes = 0;             // of an HMAC, or of a coordinate of the curve
    std::string_view curve = {};
};

/// Returns all algorithms. The first one for a type of key is its default.
std::span<TokenAlgorithm const> token_algorithms();
/// Returns the algorithm with exactly this name, or null.
TokenAlgorithm const* find_token_algorithm(std::string_view name);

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
/// Returns a key from OpenSSL's parameters, or null if they are invalid. `library` may be null.
std::shared_ptr<EVP_PKEY> key_from_parameters(OSSL_LIB_CTX* library, char const* type,
                                              OSSL_PARAM* parameters);
/// Returns a number in big-endian order, padded to `bytes` unless that is 0.
std::string big_endian(BIGNUM const& number, int bytes);

} // namespace janus::detail
