#pragma once
// Base64, hex, digests, UUIDs, URLs and dates. OpenSSL implements the cryptography. Any thread may
// call these functions.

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

/// The components of an absolute URL. An absent component is empty.
struct Url {
    String scheme; ///< In lower case.
    String user;   ///< Decoded, and followed by a colon and the password if there is one.
    String host;   ///< Decoded, and without the brackets of an IPv6 address.
    /// If absent, the default of http, https, ws, wss or ftp, and otherwise 0.
    std::int64_t port = 0;
    String path;     ///< Not decoded.
    String query;    ///< Not decoded, and without the `?`.
    String fragment; ///< Not decoded, and without the `#`.

    friend bool operator==(Url const&, Url const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("scheme", scheme);
        archive& boost::serialization::make_nvp("user", user);
        archive& boost::serialization::make_nvp("host", host);
        archive& boost::serialization::make_nvp("port", port);
        archive& boost::serialization::make_nvp("path", path);
        archive& boost::serialization::make_nvp("query", query);
        archive& boost::serialization::make_nvp("fragment", fragment);
    }
};

template <> struct type_info<Url> {
    static constexpr std::string_view name = "Url";
    static constexpr bool may_skip_defaults = true;
};

/// Splits an absolute URL (RFC 3986). After the host, non-ASCII characters, double quotes,
/// backticks and any of `<>[]^{|}` are accepted and percent-encoded. Fails for any other departure
/// from the grammar, for a port above 65535, and for an http, https, ws, wss or ftp URL without a
/// valid host. The error never quotes the text.
JANUS_NEEDS_STDLIB Result<Url, DecodeError> url_parse(String const& text);
/// Resolves `reference` against the absolute URL `base` (RFC 3986, section 5.2). Escapes, letter
/// case and addresses stay as they were written. Fails if either argument is malformed.
JANUS_NEEDS_STDLIB Result<String, DecodeError> url_join(String const& base,
                                                        String const& reference);
/// Percent-encodes every byte except letters, digits and `-._~`.
JANUS_NEEDS_STDLIB String url_encode(String const& text);
/// Decodes percent escapes. A `%` that does not begin an escape is kept.
JANUS_NEEDS_STDLIB String url_decode(String const& text);
/// Returns the query string `a=1&b=2`, with percent-encoded names and values.
JANUS_NEEDS_STDLIB String url_query(HashMap<String, String> const& fields);
/// Decodes the fields of a query string. A repeated name has its last value.
JANUS_NEEDS_STDLIB HashMap<String, String> url_parse_query(String const& text);

/// Formats a time in UTC like `2026-12-25T10:30:00.250Z` (RFC 3339), with six decimals if needed.
JANUS_NEEDS_STDLIB String date_to_iso(Timestamp time);
/// Formats a time like `Fri, 25 Dec 2026 10:30:00 GMT` (RFC 9110).
JANUS_NEEDS_STDLIB String date_to_http(Timestamp time);
/// Formats a time in UTC with a `strftime` pattern, in the C locale.
JANUS_NEEDS_STDLIB String date_format(Timestamp time, String const& pattern);
/// Reads a date and time of RFC 3339 with any offset, a day alone (as midnight in UTC), or an HTTP
/// date in the form that `date_to_http` writes. Fails unless every field has its exact width and is
/// in range, and the weekday of an HTTP date is right. Fractions of a microsecond are dropped.
JANUS_NEEDS_STDLIB Result<Timestamp, DecodeError> date_parse(String const& text);

} // namespace janus
