// The host and the target of a request (RFC 9112, section 3.2).

#include <catch2.hpp>

#include <fmt/format.h>

#include "http/message_reader.hpp"
#include "http/message_writer.hpp"

namespace {

// Returns the host, path and query that a handler would see, or the status of the refusal.
std::string read_head(std::string_view line, std::string_view headers)
try {
    janus::detail::MessageReader<true> reader({});
    reader.read(fmt::format("{}\r\n{}\r\n", line, headers));
    janus::HttpRequest const& request = reader.message;
    return fmt::format("{}|{}|{}", request.header("host").unwrap_or("none").view(),
                       request.path.view(), request.query.view());
} catch (janus::detail::BadMessage const& bad) {
    return std::to_string(bad.status);
}

} // namespace

TEST_CASE("a request needs exactly one valid Host header", "[http]")
{
    for (std::string const host : {"a", "A-1.b_c.:80", "a:", "10.0.0.1:65535", "[::1]", "[::1]:80",
                                   "[::ffff:1.2.3.4]", "a%41", ""}) {
        CHECK(read_head("GET / HTTP/1.1", "Host: " + host + "\r\n") == host + "|/|");
    }
    for (std::string const host :
         {"me@a", "a/b",  "a b",    "a,b",          "a?",         "a#",
          "a\\b", "a:b",  "a:-1",   "a:65536",      "a:1:2",      ":80",
          "::1",  "[::1", "[::1]x", "[a]",          "[1.2.3.4]",  "[]",
          "a%4",  "a%zz", "é",      "a\r\nHost: a", "a\r\nhost:", "\r\nHost:"}) {
        CAPTURE(host);
        CHECK(read_head("GET / HTTP/1.1", "Host: " + host + "\r\n") == "400");
        CHECK(read_head("GET / HTTP/1.0", "Host: " + host + "\r\n") == "400");
    }
    CHECK(read_head("GET / HTTP/1.1", "") == "400");
    CHECK(read_head("GET / HTTP/1.0", "") == "none|/|");
}

TEST_CASE("the host of an absolute target replaces the Host header", "[http]")
{
    std::string const host = "Host: other\r\n";
    CHECK(read_head("GET http://a:1/b?c HTTP/1.1", host) == "a:1|/b|c");
    CHECK(read_head("GET HTTPS://[::1]?c/d HTTP/1.1", host) == "[::1]|/|c/d");
    CHECK(read_head("GET http://a HTTP/1.0", "") == "a|/|");
    CHECK(read_head("GET /?to=http://a/b HTTP/1.1", host) == "other|/|to=http://a/b");
    CHECK(read_head("GET http://a/ HTTP/1.1", "") == "400");
}

TEST_CASE("a target that is neither a path nor an HTTP URL is refused", "[http]")
{
    std::string const host = "Host: a\r\n";
    for (char const* const target :
         {"b", "?b", "*", "a:80", "ftp://a/", "http:///b", "http://me@a/", "b?to=http://a/"}) {
        CAPTURE(target);
        CHECK(read_head(fmt::format("GET {} HTTP/1.1", target), host) == "400");
    }
    CHECK(read_head("OPTIONS * HTTP/1.1", host) == "a|*|");
    CHECK(read_head("CONNECT a:80 HTTP/1.1", host) == "a|a:80|");
}

TEST_CASE("only header names of visible ASCII are sent, whatever the sign of char", "[http]")
{
    CHECK(janus::detail::are_valid_headers({{"X-Size", "groß"}}));
    CHECK_FALSE(janus::detail::are_valid_headers({{"X-Größe", "large"}}));
}

// Copying the earlier values for each repetition would move a terabyte.
TEST_CASE("a header can be repeated as often as the head has space for", "[http]")
{
    constexpr std::size_t repetitions = 100'000;
    std::string const value(200, 'x');
    std::string head = "GET / HTTP/1.0\r\n";
    for (std::size_t i = 0; i < repetitions; ++i) {
        head.append("a:").append(value).append("\r\n");
    }
    janus::detail::MessageReader<true> reader({.max_head = 32 << 20});
    reader.read(head + "\r\n");
    CHECK(reader.message.header("a")->view().size() == repetitions * (value.size() + 2) - 2);
}
