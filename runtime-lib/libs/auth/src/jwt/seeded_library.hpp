#pragma once
// ECDSA and PSS put random numbers into a signature, which a simulation must derive from its seed.

#include <openssl/types.h>

namespace janus::detail {

/// In a simulation, returns a separate instance of OpenSSL whose generator is `crypto_random`.
/// Otherwise returns null, which selects the default instance.
OSSL_LIB_CTX* library_for_signing();

} // namespace janus::detail
