// Tests how --store is interpreted, and checks that no message about it shows a password.

#include <catch2.hpp>

#include <janus/store.hpp>

#include "store/store_engine.hpp"

namespace store_address_test {

using Catch::Matchers::ContainsSubstring;
using janus::detail::parse_store_address;
using janus::detail::store_without_passwords;
using janus::detail::StoreKind;

TEST_CASE("a misspelt URL or a connection string is not taken for a file", "[store]")
{
    for (char const* const address :
         {"Postgresql://ann:hunter@db", "postgres:/db", "postgresql:shop",
          "postgresql//ann:hunter@db", "jdbc:postgresql://db", "ann:hunter@db",
          "db/shop?password=hunter", "Host=db;Password=hunter", "host = db", "file:shop.db",
          "--serve"}) {
        CAPTURE(address);
        CHECK_THROWS_WITH(janus::open_store(address, ""),
                          ContainsSubstring("neither a file nor a URL") &&
                              !ContainsSubstring("hunter"));
    }
    CHECK_THROWS_WITH(janus::open_store(" postgresql://db", ""), ContainsSubstring("white space"));
    CHECK_THROWS_WITH(janus::open_store("\"postgresql://db\"", ""), ContainsSubstring("quotes"));
    for (char const* const address : {"shop#1.db", "ann@home.db", "./a:b=c@d", "data/10:00.db"}) {
        CHECK(parse_store_address(address).engine.kind == StoreKind::file);
    }
}

TEST_CASE("a URL is shown with everything but its passwords", "[store]")
{
    CHECK(store_without_passwords("postgres://ann:a:b?#%40@[::1]:1,db:2/shop") ==
          "postgres://ann@[::1]:1,db:2/shop");
    CHECK(store_without_passwords(
              "postgresql://db/shop?sslpassword=a@b&user=ann@corp&pass%77ord=c") ==
          "postgresql://db/shop?user=ann@corp");
}

TEST_CASE("a password in the wrong part of a URL is not shown", "[store]")
{
    CHECK(!store_without_passwords("postgresql:///?dbname=postgresql://ann:hunter@db/shop"));
    CHECK(!store_without_passwords("postgresql://ann%3Ahunter@db/shop"));
    CHECK(!janus::detail::may_contain_password("write, for example, fd00::/8"));
}

TEST_CASE("no error of PostgreSQL's client shows a piece of a password", "[store]")
{
    for (std::string const middle :
         {"",  "#", "@", "/", "?", "%",  "%4", "%00", " ",   "'",   "\"", "\\",
          ":", "&", "=", ",", "[", "\n", "@/", "/?",  "?a=", "&a=", "@[", "://"}) {
        std::string const password = "hunter" + middle + "swordfish";
        for (std::string const& url : {"postgresql://ann:" + password + "@%2Fnowhere/shop",
                                       "postgresql://ann:" + password + "@[/shop",
                                       "postgresql:///shop?host=/nowhere&password=" + password,
                                       "postgresql://%2Fnowhere?sslpassword=" + password,
                                       "postgresql://%2Fnowhere:1?password=" + password,
                                       "postgresql://%2Fnowhere/shop&password=" + password}) {
            CAPTURE(url);
            CHECK_THROWS_WITH(janus::open_store(url, ""),
                              !ContainsSubstring("hunter") && !ContainsSubstring("swordfish"));
            CHECK_THAT(store_without_passwords(url).value_or(""),
                       !ContainsSubstring("hunter") && !ContainsSubstring("swordfish"));
        }
    }
}

} // namespace store_address_test
