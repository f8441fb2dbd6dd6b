#pragma once
// Each node caches the keys of remote issuers. The cache is not part of the issuer's handle,
// because a module-level handle outlives tests and seeds, and a handler may make a new one for each
// request.

#include "jwt/key_source.hpp"
#include "jwt/received_token.hpp"

namespace janus::detail {

/// Yields the token's `signature_problem` with the issuer's keys. The keys are fetched if they are
/// too old or none of them fits. Throws `Unavailable`. Both arguments must outlive the task.
Task<std::string> check_with_remote_keys(KeySource const& source, ReceivedToken const& token);

} // namespace janus::detail
