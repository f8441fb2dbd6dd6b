// Tests the JSON of values and of their changes.

#include <catch2.hpp>

#include "browser.hpp"
#include "sample_room.hpp"

namespace api_test {

namespace {

template <class T> std::string json_for(T const& value)
{
    return janus::api_json(value).unwrap_or("unsafe").to_std();
}

// Also checks that a client reaches the new value.
template <class T> std::string delta_for(T const& before, T const& after)
{
    std::string const delta = janus::api_delta(before, after)->to_std();
    CHECK(apply_delta(parsed(json_for(before)), parsed(delta)) == parsed(json_for(after)));
    return delta;
}

} // namespace

TEST_CASE("each type has one form", "[api]")
{
    constexpr std::int64_t unsafe = std::int64_t{1} << 53;
    CHECK(json_for(std::tuple(std::uint64_t{1}, janus::i128{-1}, std::uint32_t{1}, 1 - unsafe)) ==
          R"(["1","-1",1,-9007199254740991])");
    CHECK(json_for(std::tuple(std::nan(""), -HUGE_VAL, 0.5F)) == R"(["NaN","-Infinity",0.5])");
    CHECK(json_for(janus::HashMap<std::int64_t, bool>{{unsafe, true}}) ==
          R"({"9007199254740992":true})");
    CHECK(json_for(-unsafe) == "unsafe");
    CHECK(json_for(parsed(R"({"a":[9007199254740993]})")) == "unsafe");
    CHECK(json_for(parsed("18446744073709551616")) == "unsafe");
    CHECK(json_for(parsed("1e300")) != "unsafe");
    CHECK(json_for(janus::days(200) + janus::nanoseconds(1)) == "unsafe");
    CHECK(json_for(janus::days(200) + janus::microseconds(1)) == "17280000000.001");
}

TEST_CASE("a delta has only what has changed", "[api]")
{
    using Numbers = janus::List<int>;
    CHECK(delta_for(Numbers{1, 2, 3}, Numbers{2, 3, 4}) == "[1,2,[4]]");
    CHECK(delta_for(Numbers{1, 1, 2}, Numbers{1, 2, 5}) == "[1,2,[5]]");
    CHECK(delta_for(Numbers{1, 2, 3}, Numbers{1, 3}) == "[0,1,[3]]");
    CHECK(delta_for(Numbers{1}, Numbers{}) == "[0,0,[]]");
    CHECK(delta_for(String("once upon"), String("once upon a time")) == R"(["+"," a time"])");
    CHECK(delta_for(String("once upon \xC3"), String("once upon \xC3\xA9")) == "\"once upon é\"");
    CHECK(delta_for(janus::Option<Numbers>(), janus::Option<Numbers>(Numbers{})) == "[[]]");
    CHECK(delta_for(Board{1, {{"a", "x"}, {"b", "y"}}}, Board{1, {{"b", "y"}, {"a", "x"}}}) ==
          "{}");
    CHECK(
        delta_for(Board{1, {{"a", "x"}, {"b", "y"}}}, Board{1, {{"b", "z"}, {"__proto__", ""}}}) ==
        R"({"notes":{"b":"z","__proto__":"","a":[]}})");
    using Framing = janus::NetFraming;
    CHECK(delta_for(Framing{Framing::length{1}}, Framing{Framing::length{2}}) == R"({"length":2})");
    CHECK(delta_for(Framing{Framing::raw{}}, Framing{Framing::length{2}}) == R"([{"length":2}])");
}

} // namespace api_test
