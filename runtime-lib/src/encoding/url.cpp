// URLs (RFC 3986) and the fields of forms.

#include <boost/url.hpp>
#include <boost/url/src.hpp>

#include <janus/encoding.hpp>

#include "encoding/form_fields.hpp"
#include "values/utf8.hpp"

namespace janus {

namespace {

namespace urls = boost::urls;

// People and servers write more than the grammar allows: letters of any language, `a[]=1`.
Result<urls::url, DecodeError> read_url(std::string_view text)
{
    constexpr urls::grammar::lut_chars kept =
        urls::pchars + urls::grammar::lut_chars("/?#% \t\r\n");
    std::size_t const host = text.find("//");
    std::size_t const path = host == text.npos || host != text.find_first_of("/?#")
                                 ? 0
                                 : std::min(text.find_first_of("/?#", host + 2), text.size());
    std::string strict(text.substr(0, path));
    for (char const& one : text.substr(path)) {
        strict += kept(static_cast<unsigned char>(one))
                      ? std::string(1, one)
                      : url_encode(std::string_view(&one, 1)).to_std();
    }
    auto const parsed = urls::parse_uri_reference(strict);
    if (!parsed) {
        return DecodeError{DecodeError::Invalid{{}, "not a URL"}};
    }
    return urls::url(*parsed);
}

} // namespace

Result<Url, DecodeError> url_parse(String const& text)
{
    auto const url = read_url(text);
    auto const of = [](auto const& part) {
        return String(std::string_view(part.data(), part.size()));
    };
    if (url.is_error() || !url->has_scheme()) {
        return DecodeError{DecodeError::Invalid{{}, "not a URL"}};
    }
    std::int64_t const port = url->port().empty()
                                  ? urls::default_port(url->scheme_id())
                                  : of(url->port()).parse_int().unwrap_or(INT64_MAX);
    if (port > 65'535) {
        return DecodeError{DecodeError::Invalid{"port", "above 65535"}};
    }
    return Url{
        of(url->scheme()).to_lower(), url->userinfo(),          url->host_address(),        port,
        of(url->encoded_path()),      of(url->encoded_query()), of(url->encoded_fragment())};
}

Result<String, DecodeError> url_join(String const& base, String const& reference)
{
    auto const from = read_url(base), to = read_url(reference);
    urls::url joined;
    if (from.is_error() || to.is_error() || !urls::resolve(*from, *to, joined)) {
        return DecodeError{DecodeError::Invalid{{}, "not a URL"}};
    }
    // Boost 1.81 keeps what leads above the root; RFC 3986 drops it.
    for (auto path = joined.encoded_segments(); !path.empty() && path.front() == "..";) {
        path.erase(path.begin());
    }
    return String(std::string_view(joined.buffer()));
}

String url_encode(String const& text)
{
    return urls::encode(text.view(), urls::unreserved_chars);
}

String url_decode(String const& text)
{
    std::string decoded;
    for (std::string_view rest = text; !rest.empty();) {
        int const high =
            rest.size() > 2 && rest[0] == '%' ? urls::grammar::hexdig_value(rest[1]) : -1;
        int const low = high < 0 ? -1 : urls::grammar::hexdig_value(rest[2]);
        decoded += low < 0 ? rest[0] : static_cast<char>(high * 16 + low);
        rest.remove_prefix(low < 0 ? 1 : 3);
    }
    return decoded;
}

String url_query(HashMap<String, String> const& fields)
{
    String text;
    for (auto const& [name, value] : fields) {
        text += String(text.is_empty() ? "" : "&") + url_encode(name) + "=" + url_encode(value);
    }
    return text;
}

HashMap<String, String> url_parse_query(String const& text)
{
    HashMap<String, String> fields;
    auto const decoded = [](std::string_view part) -> String {
        return detail::as_utf8(url_decode(String(part).replace("+", " ")));
    };
    for (std::string_view const field : detail::first_fields(text, "&")) {
        if (std::size_t const mark = field.find('='); !field.empty()) {
            fields.set(decoded(field.substr(0, mark)),
                       mark == field.npos ? String() : decoded(field.substr(mark + 1)));
        }
    }
    return fields;
}

} // namespace janus
