// Tests that an issuer caches accepted tokens, and that the cache changes no result.

#include <janus/jwt.hpp>
#include <janus/process.hpp>

#include "site.hpp"

namespace token_cache_test {

namespace {

using api_test::Site;
using Catch::Matchers::ContainsSubstring;
using janus::JwtClaims;
using janus::JwtIssuer;
using janus::seconds;
using janus::String;

// The secret consists of repetitions of `letter`.
JwtIssuer issuer_with(char letter, janus::JwtIssuerOptions const& options = {})
{
    String const secret(std::string(32, letter));
    return janus::jwt_issuer("shop", {*janus::jwt_secret(secret)}, options);
}

std::string token_for(Site& site, JwtIssuer const& issuer, String const& subject)
{
    return site.world.node(0).run([&] { return issuer.sign(subject).to_std(); });
}

// Returns the subject, or the message of the error.
std::string verdict_on(Site& site, JwtIssuer const& issuer, String const& token)
{
    auto const result = site.world.node(0).run([&] { return issuer.verify(token); });
    return result.is_ok() ? result->subject.to_std() : result.error().message().to_std();
}

JwtClaims claims_of(Site& site, JwtIssuer const& issuer, String const& token)
{
    auto const result = site.world.node(0).run([&] { return issuer.verify(token); });
    REQUIRE(result.is_ok());
    return *result;
}

// Copies of a long string share their bytes, whereas parsing the token again allocates new ones.
bool are_copies(JwtClaims const& one, JwtClaims const& other)
{
    return one.subject.view().data() == other.subject.view().data();
}

} // namespace

TEST_CASE("an accepted token is not parsed again", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k');
    std::string const token = token_for(site, issuer, std::string(100, 'a'));
    JwtClaims const first = claims_of(site, issuer, token);
    CHECK(are_copies(first, claims_of(site, issuer, token)));
    CHECK(!are_copies(first, claims_of(site, issuer_with('k'), token)));
}

TEST_CASE("a cached token expires after its leeway", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k', {.lifetime = seconds(20), .leeway = seconds(10)});
    std::string const token = token_for(site, issuer, "ann");
    CHECK(verdict_on(site, issuer, token) == "ann");
    site.pass(seconds(28));
    CHECK(verdict_on(site, issuer, token) == "ann");
    site.pass(seconds(3));
    CHECK_THAT(verdict_on(site, issuer, token), ContainsSubstring("has expired"));
}

TEST_CASE("a cached token is not valid yet when the clock steps back", "[jwt]")
{
    // Each simulation starts at the same time, and a module-level issuer outlives it in this way.
    JwtIssuer const issuer = issuer_with('k');
    std::string token;
    {
        Site earlier_run;
        earlier_run.pass(seconds(20));
        token = earlier_run.world.node(0).run([&] {
            janus::HashMap<String, std::int64_t> claims;
            claims.set("nbf", janus::time_now_seconds());
            return issuer.sign("ann", claims).to_std();
        });
        CHECK(verdict_on(earlier_run, issuer, token) == "ann");
    }
    Site site;
    CHECK_THAT(verdict_on(site, issuer, token), ContainsSubstring("not valid yet"));
    site.pass(seconds(21));
    CHECK(verdict_on(site, issuer, token) == "ann");
}

TEST_CASE("a forgery from the parts of cached tokens is refused", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k');
    std::string const ann = token_for(site, issuer, "ann");
    std::string const bob = token_for(site, issuer, "bob");
    CHECK(verdict_on(site, issuer, ann) == "ann");
    CHECK(verdict_on(site, issuer, bob) == "bob");
    std::string const forged = ann.substr(0, ann.rfind('.')) + bob.substr(bob.rfind('.'));
    for (int attempt = 0; attempt < 2; ++attempt) { // The first attempt must not be cached.
        CHECK_THAT(verdict_on(site, issuer, forged), ContainsSubstring("its signature"));
    }
}

TEST_CASE("a token that one issuer has cached is refused by another", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k');
    std::string const token = token_for(site, issuer, "ann");
    CHECK(verdict_on(site, issuer, token) == "ann");
    CHECK_THAT(verdict_on(site, issuer_with('x'), token), ContainsSubstring("its signature"));
    JwtIssuer const for_bank = issuer_with('k', {.audience = "bank"});
    CHECK_THAT(verdict_on(site, for_bank, token), ContainsSubstring("`aud`"));
}

TEST_CASE("a cached token without a subject identifies no caller", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k');
    std::string const token = token_for(site, issuer, "");
    CHECK(verdict_on(site, issuer, token) == "");
    janus::HttpRequest request;
    request.headers.set("authorization", "Bearer " + token);
    auto const result = site.world.node(0).run([&] { return issuer.identify(request); });
    REQUIRE(result.is_error());
    CHECK_THAT(result.error().message().to_std(), ContainsSubstring("`sub`"));
}

TEST_CASE("an issuer caches at most 1 MiB of tokens", "[jwt]")
{
    Site site;
    JwtIssuer const issuer = issuer_with('k');
    std::vector<std::string> tokens;
    std::vector<JwtClaims> accepted;
    for (int number = 0; number < 40; ++number) { // Each token has about 40 kB.
        std::string const subject = std::string(30'000, 'a') + std::to_string(number);
        tokens.push_back(token_for(site, issuer, subject));
        accepted.push_back(claims_of(site, issuer, tokens.back()));
    }
    // The latest token comes first, because each miss evicts another token.
    std::size_t cached_bytes = 0;
    for (std::size_t i = tokens.size(); i-- > 0;) {
        if (are_copies(accepted[i], claims_of(site, issuer, tokens[i]))) {
            cached_bytes += tokens[i].size();
        }
    }
    CHECK(cached_bytes > tokens.back().size());
    CHECK(cached_bytes <= std::size_t{1024 * 1024});
}

} // namespace token_cache_test
