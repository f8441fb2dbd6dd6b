#include <catch2.hpp>

#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/url.hpp>

namespace url_test {

using Examples = std::initializer_list<std::pair<std::string, std::string>>;

std::string joined(std::string const& base, std::string const& reference)
{
    auto const result = janus::url_join(base, reference);
    return result.is_ok() ? result->to_std() : "error";
}

// Returns scheme, user, host, port, path, query and fragment, separated by bars.
std::string parts(std::string const& text)
{
    auto const url = janus::url_parse(text);
    if (url.is_error()) {
        return "error";
    }
    return fmt::format("{}|{}|{}|{}|{}|{}|{}", url->scheme.view(), url->user.view(),
                       url->host.view(), url->port, url->path.view(), url->query.view(),
                       url->fragment.view());
}

void check_joins(std::string const& base, Examples examples)
{
    for (auto const& [reference, expected] : examples) {
        CAPTURE(base, reference);
        CHECK(joined(base, reference) == expected);
    }
}

TEST_CASE("url.parse_query reads every field", "[url]")
{
    auto const fields = janus::url_parse_query(janus::String("a=1&").repeat(10'000) + "b=2&&c");
    CHECK(fields.get("b").unwrap_or("") == "2");
    CHECK(fields.contains("c"));
}

TEST_CASE("url.join does not return an HTTP URL without a host", "[url]")
{
    CHECK(joined("http://a/b/c", "//") == "error");
    CHECK(joined("http://", "x") == "error");
}

TEST_CASE("url.join resolves the normal examples of RFC 3986", "[url]")
{
    check_joins("http://a/b/c/d;p?q", {{"g:h", "g:h"},
                                       {"g", "http://a/b/c/g"},
                                       {"./g", "http://a/b/c/g"},
                                       {"g/", "http://a/b/c/g/"},
                                       {"/g", "http://a/g"},
                                       {"//g", "http://g"},
                                       {"?y", "http://a/b/c/d;p?y"},
                                       {"g?y", "http://a/b/c/g?y"},
                                       {"#s", "http://a/b/c/d;p?q#s"},
                                       {"g#s", "http://a/b/c/g#s"},
                                       {"g?y#s", "http://a/b/c/g?y#s"},
                                       {";x", "http://a/b/c/;x"},
                                       {"g;x", "http://a/b/c/g;x"},
                                       {"g;x?y#s", "http://a/b/c/g;x?y#s"},
                                       {"", "http://a/b/c/d;p?q"},
                                       {".", "http://a/b/c/"},
                                       {"./", "http://a/b/c/"},
                                       {"..", "http://a/b/"},
                                       {"../", "http://a/b/"},
                                       {"../g", "http://a/b/g"},
                                       {"../..", "http://a/"},
                                       {"../../", "http://a/"},
                                       {"../../g", "http://a/g"}});
}

TEST_CASE("url.join resolves the abnormal examples of RFC 3986", "[url]")
{
    check_joins("http://a/b/c/d;p?q", {{"../../../g", "http://a/g"},
                                       {"../../../../g", "http://a/g"},
                                       {"/./g", "http://a/g"},
                                       {"/../g", "http://a/g"},
                                       {"g.", "http://a/b/c/g."},
                                       {".g", "http://a/b/c/.g"},
                                       {"g..", "http://a/b/c/g.."},
                                       {"..g", "http://a/b/c/..g"},
                                       {"./../g", "http://a/b/g"},
                                       {"./g/.", "http://a/b/c/g/"},
                                       {"g/./h", "http://a/b/c/g/h"},
                                       {"g/../h", "http://a/b/c/h"},
                                       {"g;x=1/./y", "http://a/b/c/g;x=1/y"},
                                       {"g;x=1/../y", "http://a/b/c/y"},
                                       {"g?y/./x", "http://a/b/c/g?y/./x"},
                                       {"g?y/../x", "http://a/b/c/g?y/../x"},
                                       {"g#s/./x", "http://a/b/c/g#s/./x"},
                                       {"g#s/../x", "http://a/b/c/g#s/../x"},
                                       {"http:g", "http:g"}});
}

TEST_CASE("url.join keeps escapes, addresses and empty components as written", "[url]")
{
    check_joins("http://h/projects/", {{"group%2Fproject", "http://h/projects/group%2Fproject"},
                                       {"%2e%2E/%7e%3f", "http://h/projects/%2e%2E/%7e%3f"},
                                       {"a//b/..//c", "http://h/projects/a///c"},
                                       {"a//é", "http://h/projects/a//%C3%A9"},
                                       {"?#", "http://h/projects/?#"},
                                       {"//@H:/", "http://@H:/"}});
    check_joins("http://u:p%40@[::1]:81", {{"a", "http://u:p%40@[::1]:81/a"}});
    check_joins("http://h/a%2Fb/c", {{"d", "http://h/a%2Fb/d"}});
    check_joins("file:///a/b", {{"c", "file:///a/c"}});
}

TEST_CASE("url.join takes the fragment from the reference alone", "[url]")
{
    check_joins("http://h/a?x#y", {{"?q", "http://h/a?q"}, {"", "http://h/a?x"}});
}

TEST_CASE("url.join never turns a path into a host", "[url]")
{
    check_joins("app:/a", {{"..//b", "app:/.//b"}});
}

TEST_CASE("url.join refuses a relative base and malformed arguments", "[url]")
{
    CHECK(joined("/a/b", "c") == "error");
    CHECK(joined("http://h:65536/", "c") == "error");
    for (char const* const reference : {"a b", "%", "//h:65536", "//[::1", "\\\\h", ":a", "a\n"}) {
        check_joins("http://h/", {{reference, "error"}});
    }
}

TEST_CASE("url.parse finds every component", "[url]")
{
    for (auto const& [text, expected] :
         Examples{{"http://10.0.0.1.apps.example:8080/x", "http||10.0.0.1.apps.example|8080|/x||"},
                  {"http://1.2.3.4a", "http||1.2.3.4a|80|||"},
                  {"http://1.2.3.256/", "http||1.2.3.256|80|/||"},
                  {"WSS://a:b%40:c@ex%61mple.org:/", "wss|a:b@:c|example.org|443|/||"},
                  {"http://h:00080?a/b?#c/?", "http||h|80||a/b?|c/?"},
                  {"http://h:65535/a%2fb/../c", "http||h|65535|/a%2fb/../c||"},
                  {"http://h:0", "http||h|0|||"},
                  {"http://h#@other/", "http||h|80|||@other/"},
                  {"http://[2001:DB8::1]:81/", "http||2001:DB8::1|81|/||"},
                  {"http://[::ffff:1.2.3.4]", "http||::ffff:1.2.3.4|80|||"},
                  {"http://h/é|?a[]={}", "http||h|80|/%C3%A9%7C|a%5B%5D=%7B%7D|"},
                  {"postgresql://%2Frun%2Fdb/shop", "postgresql||/run/db|0|/shop||"},
                  {"file:///etc/hosts", "file|||0|/etc/hosts||"},
                  {"mailto:ann@example.org", "mailto|||0|ann@example.org||"}}) {
        CAPTURE(text);
        CHECK(parts(text) == expected);
    }
}

TEST_CASE("text that is not a URL is an error, never a different URL", "[url]")
{
    auto const check_refused = [](std::initializer_list<std::string> texts) {
        for (std::string const& text : texts) {
            CAPTURE(text);
            CHECK(parts(text) == "error");
        }
    };
    check_refused({"", "/a", "//h/a", "example.org", "1a://h", "://h", " http://h", "http://h\n"});
    check_refused({"http://", "http:///a", "http:/h", "https://:443", "http://a@b@c/"});
    check_refused({"http://a b/", "http://é/", "http://a\\b/", "http://a%2Fb/", "http://a%00/"});
    check_refused({"http://h:65536", "http://h:4294967376", "http://h:18446744073709551696"});
    check_refused({"http://h:-1", "http://h:+80", "http://h:80a/", "http://h:80:81/"});
    check_refused({"http://[::1", "http://[::1]a/", "http://::1/", "http://[]/", "http://[v1.a]"});
    check_refused({"http://[1.2.3.4]", "http://[1::2::3]", "http://[1:2:3:4:5:6:7:8:9]"});
    check_refused({"http://h/%", "http://h/%4", "http://h/?%zz", "http://h/#a#b", "http://h/a b"});
    check_refused({"http://h/a\\b", "http://h/\x01", std::string("http://h/a\0b", 12)});
}

TEST_CASE("each component of a URL is checked against the grammar of RFC 3986", "[url]")
{
    for (char const* const text :
         {"1a://h/", "a_b://h/", "://h/", "x://u%4@h/", "x://a@b@c/", "x://h:8a/", "x://h:1:2/",
          "x://[::1/", "x://[::1]a/", "x://[]/", "x://[1:2]/", "x://[::1%25e]/",
          "x://[::01.2.3.4]/", "x://h/%", "x://h/%4g", "x://h/?%4", "x://h/#a#b"}) {
        CAPTURE(text);
        CHECK(parts(text) == "error");
    }
    CHECK(parts("a+1.-://u:%41@[::1.2.3.4]:1/:@%41?/?#/?") == "a+1.-|u:A|::1.2.3.4|1|/:@%41|/?|/?");
}

TEST_CASE("url.decode undoes url.encode and keeps a stray percent sign", "[url]")
{
    CHECK(janus::url_encode("aZ09-._~ /%+é") == "aZ09-._~%20%2F%25%2B%C3%A9");
    CHECK(janus::url_decode("%c3%A9%25%-1%+1%4g%4") == "é%%-1%+1%4g%4");
}

} // namespace url_test
