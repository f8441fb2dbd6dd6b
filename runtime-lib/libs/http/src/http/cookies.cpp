// The cookies of requests and responses (RFC 6265).

#include <algorithm>

#include <janus/encoding.hpp>
#include <janus/http.hpp>

#include "http/header_values.hpp"

namespace janus {

namespace {

// Returns the name as it is if it is a token of RFC 9110, and percent-encoded otherwise.
String cookie_name_for(String const& name)
{
    bool const is_token = std::ranges::all_of(name.view(), [](char one) {
        constexpr std::string_view separators = "\"(),/:;<=>?@[\\]{}";
        return one > ' ' && one <= '~' && separators.find(one) == separators.npos;
    });
    return is_token ? name : url_encode(name);
}

// Returns the decoded value of the first cookie with exactly this name in `a=1; b="2"`. Unlike in
// other headers, a semicolon separates even between quotes, and a backslash escapes nothing.
Option<String> first_cookie(std::string_view pairs, std::string_view name)
{
    while (!pairs.empty()) {
        std::string_view const pair = pairs.substr(0, pairs.find(';'));
        pairs.remove_prefix(std::min(pair.size() + 1, pairs.size()));
        std::size_t const equals = pair.find('=');
        if (equals == pair.npos || detail::trim_blanks(pair.substr(0, equals)) != name) {
            continue;
        }
        std::string_view const value = detail::trim_blanks(pair.substr(equals + 1));
        bool const is_quoted = value.size() >= 2 && value.front() == '"' && value.back() == '"';
        return url_decode(is_quoted ? value.substr(1, value.size() - 2) : value);
    }
    return none;
}

// The names in the header are never decoded, because `__%48ost-id` must not pass for `__Host-id`.
Option<String> find_cookie(std::string_view pairs, String const& name)
{
    Option<String> const exact = first_cookie(pairs, name);
    return exact ? exact : first_cookie(pairs, url_encode(name));
}

} // namespace

Option<String> HttpRequest::cookie(String const& name) const
{
    return find_cookie(header("cookie").unwrap_or(""), name);
}

Option<String> HttpResponse::cookie(String const& name) const
{
    Option<String> last;
    for (String const& line : header("set-cookie").unwrap_or("").split("\n")) {
        if (auto const value = find_cookie(line.view().substr(0, line.view().find(';')), name)) {
            last = value;
        }
    }
    return last;
}

HttpResponse HttpResponse::with_cookie(String const& name, String const& value,
                                       String const& attributes) const
{
    HttpResponse made = with_header("set-cookie", cookie_name_for(name) + "=" + url_encode(value) +
                                                      "; " + attributes);
    if (Option<String> const earlier = header("set-cookie")) {
        made.headers.set("set-cookie", *earlier + "\n" + *made.header("set-cookie"));
    }
    return made;
}

} // namespace janus
