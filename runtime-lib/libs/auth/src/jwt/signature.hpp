#pragma once
// Makes and checks signatures, in the form that they have in a token.

#include "jwt/token_key.hpp"

namespace janus::detail {

/// Returns the signature, or an empty string if OpenSSL fails. ECDSA and PSS take their random
/// numbers from `library`, which is null for OpenSSL's default.
std::string make_signature(TokenKey const& key, std::string_view text, OSSL_LIB_CTX* library);

bool is_signed_by(TokenKey const& key, std::string_view text, std::string_view signature);

} // namespace janus::detail
