#pragma once
// Downloads the public keys of a remote issuer.

#include "jwt/token_key.hpp"

namespace janus::detail {

struct KeySource {
    /// Throws `BadSetup` if the URL or an algorithm is unusable.
    void check() const;

    String issuer;
    JwtRemoteOptions options;
};

/// Yields the usable keys of the JWK Set, and ignores the others, as RFC 7517 asks. Throws
/// `Unavailable`.
Task<List<JwtKey>> download_keys(KeySource source);

} // namespace janus::detail
