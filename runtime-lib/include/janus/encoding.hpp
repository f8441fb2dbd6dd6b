#pragma once
// What a service reads and writes beside JSON: base64, hex, digests, UUIDs, URLs and dates. The
// work is done by OpenSSL and the C library. Any thread.

#include <janus/bytes.hpp>
#include <janus/hash_map.hpp>
#include <janus/result.hpp>
#include <janus/values/decode_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

// The bytes of an argument, whichever of the two it is.
struct TextOrBytes : std::string_view {
    TextOrBytes(String const& text) : std::string_view(text.view()) {}
    TextOrBytes(char const* text) : std::string_view(text) {}
    TextOrBytes(Bytes const& bytes) : std::string_view(bytes.view()) {}
};

// `for_url`: with `-` and `_`, and without padding. Either is decoded.
String base64_encode(TextOrBytes data, bool for_url);
Result<Bytes, DecodeError> base64_decode(String const& text);
String hex_encode(TextOrBytes data);
Result<Bytes, DecodeError> hex_decode(String const& text);

Bytes crypto_sha256(TextOrBytes data);
Bytes crypto_hmac_sha256(TextOrBytes key, TextOrBytes data);
// Its time does not tell where they differ.
bool crypto_equal(TextOrBytes one, TextOrBytes other);
// Fit for secrets; in a simulation they follow from the seed. So do UUIDs (RFC 9562).
Bytes crypto_random(Index count);
String uuid_v4();
String uuid_v7();

// Path, query and fragment stay encoded.
struct Url {
    String scheme;
    String user; // with the password behind a colon
    String host;
    std::int64_t port = 0; // for http, https, ws and wss by default theirs
    String path;
    String query;
    String fragment;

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
};

/// Splits an absolute URL (RFC 3986). The scheme is returned in lower case, and the user and the
/// host are decoded. After the host, non-ASCII characters and any of " < > [ ] ^ ` { | } are
/// accepted and percent-encoded. Fails for any other departure from the grammar, for a port above
/// 65535, and for an http, https, ws, wss or ftp URL without a valid host. The error never quotes
/// the text.
Result<Url, DecodeError> url_parse(String const& text);
/// Resolves `reference` against the absolute URL `base` (RFC 3986, section 5.2). Escapes, letter
/// case and addresses stay as they were written. Fails if either argument is malformed.
Result<String, DecodeError> url_join(String const& base, String const& reference);
// One component. A `%` that begins no escape is decoded as itself.
String url_encode(String const& text);
String url_decode(String const& text);
String url_query(HashMap<String, String> const& fields);
// Of several with one name, the last.
HashMap<String, String> url_parse_query(String const& text);

// In UTC: `2026-12-25T10:30:00.250Z`, `Fri, 25 Dec 2026 10:30:00 GMT`, and as `strftime` does.
String date_to_iso(Timestamp time);
String date_to_http(Timestamp time);
String date_format(Timestamp time, String const& pattern);
/// Reads a date and time of RFC 3339 with any offset, a day alone (as midnight in UTC), or an HTTP
/// date in the form that `date_to_http` writes. Fails unless every field has its exact width and is
/// in range, and the weekday of an HTTP date is right. Fractions of a millisecond are dropped.
Result<Timestamp, DecodeError> date_parse(String const& text);

} // namespace janus
