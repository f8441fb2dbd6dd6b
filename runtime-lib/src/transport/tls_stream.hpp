#pragma once
// TLS over another Stream. Any thread.

#include <openssl/types.h>

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

// Takes `session` over, which knows its side. `refused` hears why a handshake or a record has
// failed, with the verdict on the other side's certificate.
std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::function<void(std::string why, long verdict)> refused = {});

} // namespace janus::detail
