#pragma once
// TLS over another Stream. Any thread may use it.

#include <openssl/types.h>

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

class Certificates;

// The links of a cluster use these callbacks. Either may be empty.
struct TlsCallbacks {
    // Called when the handshake or a record fails, with the reason and with OpenSSL's verification
    // result for the peer's certificate. It returns the text for `Stream::failure`.
    std::function<std::string(std::string why, long verdict)> refused;
    // Implements `Stream::has_client_certificate` for a certificate that has been verified.
    std::function<bool(X509 const* certificate)> is_client;
};

// Takes ownership of `session`, which `certificates` must have made.
std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::shared_ptr<Certificates> const& certificates,
                               TlsCallbacks callbacks = {});

} // namespace janus::detail
