// Tests number steps with the decoder of the C++ game client. tests/system/api_clients has random
// types and the JavaScript client.

#include <random>

#include <catch2.hpp>

#include <janus/net.hpp>

#include "../../../../examples/game_client/game_client.hpp"
#include "api/conversion/api_json.hpp"

namespace api_test {

namespace {

using janus::HashMap;
using janus::List;
using janus::String;
using janus::detail::ViewDelta;

// Also checks that a client reaches the new value.
template <class T> ViewDelta steps_for(T const& before, T const& after)
{
    namespace client = janus_game::detail;
    ViewDelta const delta = view_delta(&before, &after, janus::detail::wire_type<T>, true);
    String const from = *janus::api_json(before);
    String const to = *janus::api_json(after);
    boost::json::value value = client::parse(from.view());
    client::apply_steps(value,
                        (delta.steps.empty() ? std::string(1, 0) : delta.steps) + delta.text);
    INFO(from.view() << " to " << to.view());
    REQUIRE((value == client::parse(to.view())));
    CHECK(to.view().size() <= from.view().size() + delta.max_growth());
    return delta;
}

std::vector<int> bytes_of(ViewDelta const& delta)
{
    return {delta.steps.begin(), delta.steps.end()};
}

// All values of this type have the same numbers, so a delta counts them only once.
struct Point {
    int coordinate_y = 0;
    String name = {};
    int coordinate_x = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        using boost::serialization::make_nvp;
        archive& make_nvp("coordinate_y", coordinate_y) & make_nvp("name", name);
        archive& make_nvp("coordinate_x", coordinate_x);
    }
};

// Its fields are not in the order of their names, and have every kind of number and look-alike.
struct Mixed {
    std::int64_t z = 0;
    janus::Option<std::uint8_t> option = {};
    std::tuple<std::uint64_t, float, janus::Duration, char32_t, int> tuple = {};
    janus::JsonValue json = {};
    HashMap<std::int64_t, List<int>> by_number = {};
    HashMap<std::tuple<String>, janus::NetFraming> by_text = {};
    std::int16_t a = 0;
    List<Point> points = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        using boost::serialization::make_nvp;
        archive& make_nvp("z", z) & make_nvp("option", option) & make_nvp("tuple", tuple);
        archive& make_nvp("json", json) & make_nvp("by_number", by_number);
        archive& make_nvp("by_text", by_text) & make_nvp("a", a) & make_nvp("points", points);
    }
};

} // namespace

} // namespace api_test

template <> struct janus::type_info<api_test::Point> {
    static constexpr std::string_view name = "api_test.Point";
    static constexpr bool is_plain = true;
};
template <> struct janus::type_info<api_test::Mixed> {
    static constexpr std::string_view name = "api_test.Mixed";
    static constexpr bool is_plain = true;
};

namespace api_test {

TEST_CASE("a changed integer costs two bytes", "[api]")
{
    using Value = HashMap<String, std::tuple<int, double>>;
    ViewDelta const delta = steps_for(Value{{"9", {5, 0.5}}, {"10", {1, 0.5}}},
                                      Value{{"9", {4, 0.5}}, {"10", {4, 2}}, {"1", {0, 0}}});
    CHECK(bytes_of(delta) == std::vector{2, 0, 6, 1, 1});
    CHECK(delta.text.find('4') == delta.text.npos);
    CHECK(steps_for(1, 1).is_empty());
    CHECK_THROWS_AS(steps_for(std::int64_t{1}, std::int64_t{1} << 53), janus::detail::UnsafeNumber);
}

TEST_CASE("lists that share their elements get separate number steps", "[api]")
{
    auto const before = List<List<int>>::filled({1, 2}, 3);
    CHECK(bytes_of(steps_for(before, List<List<int>>{{1, 3}, {1, 4}, {0, 5}})) ==
          std::vector{4, 1, 2, 1, 4, 0, 1, 0, 6});
}

TEST_CASE("a change is sent as text if counting would be ambiguous or expensive", "[api]")
{
    using Value = std::tuple<HashMap<String, int>, int>;
    HashMap<String, int> const same_names{{"\xFE", 1}, {"\xFF", 1}};
    CHECK(steps_for(Value{same_names, 1}, Value{same_names, 2}).steps.empty());
    auto const before = List<int>::filled(0, 2'000);
    List<int> after = before;
    after[0] = 1;
    CHECK(steps_for(before, after).steps.empty());
    for (int at = 0; at < 20; ++at) {
        after[at] = 1;
    }
    CHECK(!steps_for(before, after).steps.empty());
}

TEST_CASE("a client reaches the new value after random number steps", "[api]")
{
    std::mt19937 random(1);
    auto const pick = [&]<class T>(std::initializer_list<T> choices) {
        return choices.begin()[random() % choices.size()];
    };
    auto const small = [&] { return static_cast<int>(random() % 200); };
    auto const change = [&](Mixed& value) {
        switch (random() % 9) {
        case 0:
            value.z = pick({0LL, -9LL, 1LL << 40, (1LL << 53) - 1, 1 - (1LL << 51)});
            break;
        case 1:
            value.option =
                pick({janus::Option<std::uint8_t>(), {std::uint8_t{1}}, {std::uint8_t{255}}});
            break;
        case 2:
            value.tuple = {random() % 3, pick({0.5F, 2.0F, HUGE_VALF}), janus::seconds(small()),
                           U'7', small()};
            break;
        case 3:
            value.json =
                *janus::JsonValue::parse(pick({"null", "7", R"({"b":[1,"2",0.5],"a":3})"}));
            break;
        case 4:
            value.by_number.remove(pick({-1, 9, 10}));
            break;
        case 5:
            value.by_number.set(pick({-1, 9, 10}), List<int>::filled(small(), small() % 4));
            break;
        case 6:
        case 7:
            value.by_text.set({pick({"a\"", "a#", "a\n", "\xEE\x80\x80", "\xF0\x9F\x98\x80"})},
                              small() < 40 ? janus::NetFraming{janus::NetFraming::raw{}}
                                           : janus::NetFraming{janus::NetFraming::length{small()}});
            break;
        default:
            value.a = static_cast<std::int16_t>(-small());
            value.points = List<Point>::filled({small() % 2, "7", small() % 2}, small() % 4);
        }
    };
    List<Mixed> values = List<Mixed>::filled({}, 2);
    int with_steps = 0;
    for (int round = 0; round < 500; ++round) {
        List<Mixed> const before = values;
        for (int changes = 0; changes < 6; ++changes) {
            change(values[small() % 2]);
        }
        with_steps += steps_for(before, values).steps.empty() ? 0 : 1;
    }
    CHECK(with_steps > 400);
}

} // namespace api_test
