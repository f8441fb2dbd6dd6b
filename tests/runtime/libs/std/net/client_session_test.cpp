// Tests the host name that a TLS client expects of a server.

#include <catch2.hpp>

#include <openssl/ssl.h>

#include "net/network.hpp"

TEST_CASE("a TLS client has no session without a host name to verify", "[net]")
{
    auto const certificates = janus::detail::client_certificates("system", [](auto const&) {});
    // Which names OpenSSL refuses depends on its version.
    for (std::string const host : {"example.org", "", "two..dots"}) {
        CAPTURE(host);
        std::unique_ptr<SSL, decltype(&SSL_free)> const session(
            janus::detail::session_with(*certificates, host), SSL_free);
        if (session == nullptr) {
            CHECK(host != "example.org");
            continue;
        }
        char const* const expected = X509_VERIFY_PARAM_get0_host(SSL_get0_param(session.get()), 0);
        REQUIRE(expected != nullptr);
        CHECK(expected == host);
    }
}
