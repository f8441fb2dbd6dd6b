#pragma once
// Reads and applies the certificates of an OpenSSL context. Any thread may call these functions.

#include <cstdint>
#include <string>
#include <vector>

#include <openssl/types.h>

namespace janus::detail {

/// Describes when a certificate is valid, in seconds since 1970.
struct CertificateValidity {
    bool is_authority = false;
    std::string subject;
    std::int64_t not_before = 0;
    std::int64_t not_after = 0;
};

/// Returns the context's own certificate, its intermediates and the authorities that it trusts.
std::vector<CertificateValidity> certificates_of(SSL_CTX* context);

/// Returns whether `next` may refuse a peer that `former` has accepted.
bool trusts_less(SSL_CTX* next, SSL_CTX* former);

/// Returns whether `context` trusts the peer of a session that another context has made. It ignores
/// expiry, because the peer may have renewed its certificate since the handshake.
bool trusts_peer(SSL_CTX* context, SSL const* session);

} // namespace janus::detail
