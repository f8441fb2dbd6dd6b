#pragma once
// Signed JSON Web Tokens (RFC 7519), Janus's `std.jwt`, with the checks of RFC 8725. OpenSSL
// implements the signatures. Any thread may use these types, but only an actor, a task or `main`
// may await their tasks.

#include <janus/http.hpp>

#ifdef JANUS_HAS_JWT
#define JANUS_NEEDS_JWT
#else
#define JANUS_NEEDS_JWT JANUS_ABSENT("jwt")
#endif

namespace janus {

namespace detail {
struct TokenIssuer;
struct TokenKey;
} // namespace detail

/// The reason why a token or a key was refused. It never holds a part of a token or a secret.
struct JwtError {
    /// The request has no token.
    struct Missing {
        friend bool operator==(Missing const&, Missing const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The token is genuine and meant for this service, but its time has passed.
    struct Expired {
        friend bool operator==(Expired const&, Expired const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The token is malformed, forged, not valid yet, or meant for another service or purpose.
    struct Invalid {
        String problem; ///< What is wrong, for people to read.
        friend bool operator==(Invalid const&, Invalid const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    /// The keys of a remote issuer could not be fetched.
    struct Unavailable {
        String problem; ///< What is wrong, for people to read.
        friend bool operator==(Unavailable const&, Unavailable const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    /// The program has passed an unusable key or setting.
    struct BadSetup {
        String problem; ///< What is wrong, for people to read.
        friend bool operator==(BadSetup const&, BadSetup const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { Missing, Expired, Invalid, Unavailable, BadSetup };
    /// Holds the current case.
    Variant<Missing, Expired, Invalid, Unavailable, BadSetup> value;

    /// Returns a description for people.
    String message() const;
    /// Returns the response for the client: status 401 with a challenge (RFC 6750), 503 for
    /// `Unavailable`, or 500 for `BadSetup`.
    HttpResponse response() const;
    friend bool operator==(JwtError const&, JwtError const&) = default;
};

template <> struct type_info<JwtError> {
    static constexpr std::string_view name = "JwtError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 5> cases{"Missing", "Expired", "Invalid",
                                                           "Unavailable", "BadSetup"};
};
extern template Error detail::declared_error(JwtError const&);

/// The content of a verified token.
struct JwtClaims {
    String subject;    ///< The claim `sub`, or empty if there is none.
    String issuer;     ///< The claim `iss`.
    Timestamp expires; ///< The claim `exp`.
    JsonValue all;     ///< The object with all claims.

    /// Returns a claim, or null.
    Option<JsonValue> get(String const& name) const { return all.get(name); }
    /// Returns whether the claim `scope`, a list of words (RFC 8693), contains this word.
    bool has_scope(String const& scope) const;

    friend bool operator==(JwtClaims const&, JwtClaims const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("subject", subject);
        archive& boost::serialization::make_nvp("issuer", issuer);
        archive& boost::serialization::make_nvp("expires", expires);
        archive& boost::serialization::make_nvp("all", all);
    }
};

template <> struct type_info<JwtClaims> {
    static constexpr std::string_view name = "JwtClaims";
    static constexpr bool may_skip_defaults = true;
};

/// A handle of an immutable key, which works with exactly one algorithm.
class JwtKey {
public:
    /// Creates a handle without a key, whose use panics.
    JwtKey() = default;
    /// Used by the runtime.
    explicit JwtKey(std::shared_ptr<detail::TokenKey const> key) : key_(std::move(key)) {}
    /// Used by the runtime.
    detail::TokenKey const& material() const;

    /// Returns the `kid` of the tokens that the key signs. It is empty for a secret without an id.
    String id() const;
    /// Returns the name of the algorithm, such as `ES256`.
    String algorithm() const;

    /// Returns the text that `println` shows.
    String to_text() const { return "Key"; }
    friend bool operator==(JwtKey const&, JwtKey const&) = default;

private:
    std::shared_ptr<detail::TokenKey const> key_;
};

/// The settings of a key.
struct JwtKeyOptions {
    /// By default this is the `alg` of a JWK, or else HS256, RS256, EdDSA or the one for the curve.
    String algorithm = {};
    /// By default this is the `kid` of a JWK, or else the public key's thumbprint (RFC 7638).
    String id = {};
};

/// Returns a key for HMAC. Fails with `BadSetup` if the secret is shorter than the digest.
JANUS_NEEDS_JWT Result<JwtKey, JwtError> jwt_secret(TextOrBytes secret, JwtKeyOptions options = {});
/// Reads a private or public key from PEM or from a JWK (RFC 7517). Fails with `BadSetup`.
JANUS_NEEDS_JWT Result<JwtKey, JwtError> jwt_key(String const& text, JwtKeyOptions options = {});
/// Returns a new private Ed25519 key as PEM, made with `crypto_random`.
JANUS_NEEDS_JWT String jwt_generate_key();

/// A handle of the party that signs tokens, together with the rules for accepting them.
class JwtIssuer {
public:
    /// Creates a handle without an issuer, whose use panics.
    JwtIssuer() = default;
    /// Used by the runtime.
    explicit JwtIssuer(std::shared_ptr<detail::TokenIssuer const> issuer)
        : issuer_(std::move(issuer))
    {}

    /// Returns a token for the subject, signed with the first key. Panics if that key is not
    /// private, or if the subject is not UTF-8.
    String sign(String const& subject) const;
    /// Returns a token with further claims. It also panics if their JSON is not an object, or has
    /// `iss`, `sub`, `aud`, `iat` or `exp`.
    template <class T> String sign(String const& subject, T const& claims) const
    {
        return sign_json(subject, json_stringify(claims));
    }
    /// Checks a token's signature, type, issuer, audience and times. It waits only for the keys of
    /// a remote issuer. Fails with `Expired`, `Invalid` or `Unavailable`.
    Task<Result<JwtClaims, JwtError>> verify(String const& token) const;
    /// Verifies the request's bearer token, or else the cookie if one is named. It also fails with
    /// `Missing`, and with `Invalid` if the token has no subject.
    Task<Result<JwtClaims, JwtError>> identify(HttpRequest const& request,
                                               String const& cookie = "") const;
    /// Returns the public keys as a JWK Set, without secrets. Panics for a remote issuer.
    JsonValue jwks() const;

    /// Returns the text that `println` shows.
    String to_text() const { return "Issuer"; }
    friend bool operator==(JwtIssuer const&, JwtIssuer const&) = default;

private:
    String sign_json(String const& subject, String const& claims) const;
    std::shared_ptr<detail::TokenIssuer const> const& issuer() const;

    std::shared_ptr<detail::TokenIssuer const> issuer_;
};

/// The settings of `jwt_issuer`.
struct JwtIssuerOptions {
    /// The `aud` that tokens get and must have. By default this is the name of the issuer.
    String audience = {};
    /// The `typ` that tokens get and must have. By default `JWT`, `at+jwt` or none is accepted.
    String kind = {};
    /// For how long a new token is valid.
    Duration lifetime = seconds(3600);
    /// By how much the clock of the signer may differ from ours.
    Duration leeway = seconds(0);
};

/// Returns an issuer whose keys the program has. The first key signs, and all of them verify.
JANUS_NEEDS_JWT JwtIssuer jwt_issuer(String const& name, List<JwtKey> const& keys,
                                     JwtIssuerOptions options = {});

/// The settings of `jwt_remote_issuer`.
struct JwtRemoteOptions {
    /// The URL of the JWK Set. By default OpenID Connect Discovery finds it below the issuer's
    /// name.
    String jwks = {};
    /// The accepted algorithms; by default all with public keys. An RSA key without `alg` is used
    /// with the first RSA algorithm in this list, or else with RS256.
    List<String> algorithms = {};
    /// The `typ` that tokens must have. By default `JWT`, `at+jwt` or none is accepted.
    String kind = {};
    /// By how much the clock of the signer may differ from ours.
    Duration leeway = seconds(5);
    /// After this time the keys are fetched again.
    Duration cache = seconds(600);
    /// A folder of certificates, or `system` to trust the operating system's authorities.
    String tls = "system";
};

/// Returns an issuer whose keys each node fetches when it first needs them. Fails with `BadSetup`
/// for an unusable algorithm, an empty audience, or a URL that is neither https nor on loopback.
JANUS_NEEDS_JWT Result<JwtIssuer, JwtError> jwt_remote_issuer(String const& name,
                                                              String const& audience,
                                                              JwtRemoteOptions options = {});

} // namespace janus
