// Tests finding and setting cookies.

#include <catch2.hpp>

#include <janus/http.hpp>

namespace {

std::string cookie_from(char const* header, char const* name)
{
    janus::HttpRequest const request{"GET", "/", "", {{"cookie", header}}, ""};
    return request.cookie(name).unwrap_or("none").to_std();
}

} // namespace

TEST_CASE("a cookie is found by the name that it has", "[http]")
{
    CHECK(cookie_from("app$user=ann; a|b=2", "app$user") == "ann");
    CHECK(cookie_from("app$user=ann; a|b=2", "a|b") == "2");
    CHECK(cookie_from("cart[1]=x;größe = 4 ", "cart[1]") == "x");
    CHECK(cookie_from("cart[1]=x;größe = 4 ", "größe") == "4");
    CHECK(cookie_from("a%7Cb=encoded; a|b=exact", "a|b") == "exact");
    CHECK(cookie_from("a%20b=1", "a b") == "1");
    CHECK(cookie_from("A=1; ba=2; a; __%48ost-a=3", "a") == "none");
    CHECK(cookie_from("__%48ost-a=3", "__Host-a") == "none");
}

TEST_CASE("no cookie hides its neighbours", "[http]")
{
    for (char const* const header : {R"(a="x; b=2; c=y")", R"(a={"k":"v\"}; b=2)", "flag; b=2",
                                     ";; =1;\tb=2;", "a=1,b=3; b=2", "b=2; b=3", R"(b="2")"}) {
        CAPTURE(header);
        CHECK(cookie_from(header, "b") == "2");
    }
    CHECK(cookie_from("a=; b=YQ==", "a").empty());
    CHECK(cookie_from("a=; b=YQ==", "b") == "YQ==");
    CHECK(cookie_from(R"(a="x"y)", "a") == R"("x"y)");
}

TEST_CASE("a cookie is set under its own name if that is allowed, and the last one counts",
          "[http]")
{
    auto const response = janus::HttpResponse()
                              .with_cookie("a$b", "1", "Secure")
                              .with_cookie("a;b", "\"", "Secure")
                              .with_cookie("a$b", "2", "Secure");
    CHECK(*response.header("set-cookie") == "a$b=1; Secure\na%3Bb=%22; Secure\na$b=2; Secure");
    CHECK(response.cookie("a$b").unwrap() == "2");
    CHECK(response.cookie("a;b").unwrap() == "\"");
}
