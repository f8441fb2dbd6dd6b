#pragma once
// Base64, hex, digests and UUIDs. OpenSSL implements the cryptography. Any thread may call these
// functions.

#include <janus/bytes.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/hash_map.hpp>
#include <janus/result.hpp>
#include <janus/values/errors/decode_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// A view of an argument that is either a string or bytes.
struct TextOrBytes : std::string_view {
    /// Creates a view of the argument, which must outlive the view.
    TextOrBytes(String const& text) : std::string_view(text.view()) {}
    TextOrBytes(char const* text) : std::string_view(text) {}
    TextOrBytes(Bytes const& bytes) : std::string_view(bytes.view()) {}
};

/// Encodes as base64 (RFC 4648). With `for_url`, uses `-` and `_` and omits the padding.
JANUS_NEEDS_STDLIB String base64_encode(TextOrBytes data, bool for_url = false);
/// Decodes either base64 alphabet, with or without padding, and ignores line breaks. Fails for any
/// other character and for a truncated input.
JANUS_NEEDS_STDLIB Result<Bytes, DecodeError> base64_decode(String const& text);
/// Encodes as lower-case hexadecimal digits.
JANUS_NEEDS_STDLIB String hex_encode(TextOrBytes data);
/// Decodes hexadecimal digits of either case. Fails for other characters and for an odd length.
JANUS_NEEDS_STDLIB Result<Bytes, DecodeError> hex_decode(String const& text);

/// Returns the 32 bytes of the SHA-256 digest (FIPS 180-4).
JANUS_NEEDS_STDLIB Bytes crypto_sha256(TextOrBytes data);
/// Returns the 32 bytes of the HMAC (RFC 2104) with SHA-256.
JANUS_NEEDS_STDLIB Bytes crypto_hmac_sha256(TextOrBytes key, TextOrBytes data);
/// Compares in a time that does not reveal where the arguments differ.
JANUS_NEEDS_STDLIB bool crypto_equal(TextOrBytes one, TextOrBytes other);
/// Returns cryptographically secure random bytes, except in a simulation, where they follow from
/// the seed. Panics with P001 if `count` is negative.
JANUS_NEEDS_STDLIB Bytes crypto_random(Index count);
/// Returns this many bytes of `crypto_random` in base64 for URLs. Panics with fewer than 16,
/// because such a token could be guessed.
JANUS_NEEDS_STDLIB String crypto_token(Index bytes = 32);
/// Returns a random UUID (RFC 9562), made with `crypto_random`.
JANUS_NEEDS_STDLIB String uuid_v4();
/// Returns a UUID (RFC 9562) that begins with the current time in milliseconds.
JANUS_NEEDS_STDLIB String uuid_v7();

} // namespace janus
