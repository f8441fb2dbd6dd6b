#pragma once
// Parses, joins and encodes URLs. Any thread may call these functions.

#include <janus/detail/values/components.hpp>
#include <janus/hash_map.hpp>
#include <janus/result.hpp>
#include <janus/values/errors/decode_error.hpp>

namespace janus {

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

} // namespace janus
