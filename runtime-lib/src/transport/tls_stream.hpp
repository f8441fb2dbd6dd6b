#pragma once
// TLS over another Stream. Any thread may use it.

#include <openssl/types.h>

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

// Takes ownership of `session`, which must already be in the connect or accept state. When the
// handshake or a record fails, `refused` is called with the reason and with OpenSSL's verification
// result for the peer's certificate.
std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::function<void(std::string why, long verdict)> refused = {});

} // namespace janus::detail
