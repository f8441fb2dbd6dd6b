// Tests the JSON of values and of their changes.

#include <random>

#include <catch2.hpp>

#include "browser.hpp"
#include "sample_room.hpp"
#include "wire/wire_values.hpp"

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
    // A feed adds up deltas to learn when a view may have become too large.
    CHECK(json_for(after).size() <= json_for(before).size() + delta.size());
    return delta;
}

template <class T> T collection_of(std::vector<typename T::value_type> const& elements)
{
    T made;
    for (auto const& element : elements) {
        janus::detail::add_element(made, element);
    }
    return made;
}

/// Counts how often it is read.
struct Counted {
    static inline std::size_t reads = 0;

    int number = 0;
    janus::List<Counted> parts = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        ++reads;
        archive& boost::serialization::make_nvp("parts", parts);
        archive& boost::serialization::make_nvp("number", number);
    }
};

/// With `is_plain`, deltas find its fields by their offsets, as they do in generated types.
template <bool is_plain> struct Card {
    struct Rank {
        std::int8_t high = 0;
        String suit = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("high", high);
            archive& boost::serialization::make_nvp("suit", suit);
        }
    };
    struct Joker {
        janus::Option<double> weight = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", weight);
        }
    };
    enum class Case : std::uint8_t { Rank, Joker };

    janus::Variant<Rank, Joker> value;
};

/// Claims to be plain, but presents a temporary as its field.
struct Doubled {
    int half = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        int whole = 2 * half;
        archive& boost::serialization::make_nvp("whole", whole);
    }
};

} // namespace

} // namespace api_test

template <bool plain> struct janus::type_info<api_test::Card<plain>> {
    static constexpr std::string_view name = "api_test.Card";
    static constexpr bool is_plain = plain;
    static constexpr std::array<std::string_view, 2> cases{"Rank", "Joker"};
};
template <> struct janus::type_info<api_test::Doubled> {
    static constexpr std::string_view name = "api_test.Doubled";
    static constexpr bool is_plain = true;
};

namespace api_test {

TEST_CASE("a delta is the same whether fields are found by their offsets or names", "[api]")
{
    auto const delta_of = []<class Hand>(Hand, unsigned seed) {
        using One = typename Hand::value_type;
        std::mt19937 random(seed);
        auto const draw = [&] {
            auto const number = static_cast<std::int8_t>(random() % 3);
            return random() % 2 == 0 ? One{typename One::Rank{number, random() % 2 ? "a" : "b"}}
                   : number == 0     ? One{typename One::Joker{}}
                                     : One{typename One::Joker{0.5 * number}};
        };
        Hand before;
        Hand after;
        for (int i = 0; i < 8; ++i) {
            before.push(draw());
            after.push(random() % 3 == 0 ? draw() : before[i]);
        }
        return delta_for(before, after);
    };
    for (unsigned seed = 0; seed < 50; ++seed) {
        REQUIRE(delta_of(janus::List<Card<true>>(), seed) ==
                delta_of(janus::List<Card<false>>(), seed));
    }
    CHECK(delta_for(Doubled{1}, Doubled{2}) == R"({"whole":4})");
}

template <int depth> auto shared_lists()
{
    if constexpr (depth == 0) {
        return janus::Box(String("leaf"));
    } else {
        auto const part = shared_lists<depth - 1>();
        return janus::List<std::remove_const_t<decltype(part)>>::filled(part, 32);
    }
}

TEST_CASE("the runtime finds the same footprint as the template", "[api]")
{
    auto const check = []<class T>(T const& value) {
        CHECK(janus::footprint(value) != 0);
        CHECK(janus::detail::footprint_of(&value, janus::detail::wire_type<T>) ==
              janus::footprint(value));
    };
    auto const text = [](std::size_t length) { return String(std::string(length, 'x')); };
    check(std::tuple(janus::Box(text(100)), janus::some(janus::Bytes("abc")), 1));
    check(Card<true>{Card<true>::Rank{1, text(200)}});
    check(std::array{text(50), text(60)});
    check(shared_lists<9>()); // No walk of its 2^45 paths would end.
    janus::HashMap<std::int64_t, String> texts;
    for (std::size_t length = 40; length < 80; ++length) { // beyond the sample of 32
        texts.set(texts.len(), text(length));
        check(texts);
    }
}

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
    CHECK(delta_for(Numbers{1, 1, 2}, Numbers{1, 2, 5}) == "[0,1,[],1,1,[5]]");
    CHECK(delta_for(Numbers{1, 2, 3}, Numbers{1, 3}) == "[0,1,[],1,1,[]]");
    CHECK(delta_for(Numbers{1, 2, 3}, Numbers{1, 7, 3, 4}) == "[0,1,[],0,[7],[],0,1,[4]]");
    CHECK(delta_for(std::tuple(1, Numbers{1}), std::tuple(1, Numbers{1, 2})) ==
          "[0,1,[],0,[[0,1,[2]]],[]]");
    CHECK(delta_for(std::array{1, 2}, std::array{1, 2}) == "{}");
    CHECK(delta_for(parsed(R"({"a":[1,{"b":2}],"c":{}})"), parsed(R"({"a":[{"b":2}],"c":[]})")) ==
          R"({"a":[1,1,[]],"c":[[]]})");
    CHECK(delta_for(Numbers{1}, Numbers{}) == "[1,0,[]]");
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

TEST_CASE("editing a few entries of 10,000 sends at most 1 kB", "[api]")
{
    // `make` returns the entry with a number.
    auto const check = []<class T>(std::type_identity<T>, auto make, auto shown) {
        std::vector<typename T::value_type> entries;
        for (int number = 0; number < 10'000; ++number) {
            entries.push_back(make(number));
        }
        auto const before = shown(collection_of<T>(entries));
        entries[5'000] = make(10'000);
        CHECK(janus::api_delta(before, shown(collection_of<T>(entries)))->len() <= 100);
        entries.erase(entries.begin() + 7'000);
        entries.insert(entries.begin() + 3'000, make(10'001));
        entries.insert(entries.begin() + 100, {make(10'002), make(10'003)});
        entries[9'000] = make(10'004);
        entries.erase(entries.begin(), entries.begin() + 10);
        CHECK(delta_for(before, shown(collection_of<T>(entries))).size() <= 1'000);
    };
    auto const board = [](int number) { return Board{number, {{"ann", "a note"}}}; };
    auto const entry = [](int number) { return std::tuple(number, number); };
    auto const coin = [random = std::mt19937(1)](int) mutable { return random() % 2 == 0; };
    auto const mostly_zero = [](int number) { return number % 500 == 0 ? 1 : 0; };
    auto const as_json = [](auto const& value) { return janus::to_json(value); };
    check(std::type_identity<janus::List<Board>>(), board, std::identity());
    check(std::type_identity<janus::List<bool>>(), coin, std::identity());
    check(std::type_identity<janus::Deque<int>>(), mostly_zero, std::identity());
    check(std::type_identity<janus::Set<int>>(), std::identity(), std::identity());
    check(std::type_identity<janus::HashMap<int, int>>(), entry, std::identity());
    check(std::type_identity<janus::Set<int>>(), std::identity(), as_json);
}

TEST_CASE("a client reaches the new list after any edits", "[api]")
{
    using Row = janus::List<int>;
    std::mt19937 random(1);
    for (int round = 0; round < 300; ++round) {
        auto const row = [&, kinds = 1 + random() % 20] {
            return collection_of<Row>(
                std::vector(random() % 3, static_cast<int>(random() % kinds)));
        };
        std::vector<Row> rows(random() % 80);
        std::ranges::generate(rows, row);
        auto const before = collection_of<janus::List<Row>>(rows);
        for (auto edits = random() % 8; edits > 0; --edits) {
            auto const at = rows.begin() + static_cast<int>(random() % (rows.size() + 1));
            auto const removed =
                std::min<std::ptrdiff_t>(static_cast<int>(random() % 3), rows.end() - at);
            rows.insert(rows.erase(at, at + removed), random() % 3, row());
        }
        delta_for(before, collection_of<janus::List<Row>>(rows));
    }
}

TEST_CASE("a delta reads each element a few times, however deep it is", "[api]")
{
    constexpr std::size_t count = 1'000;
    // The first and the last element of every level differ between two versions.
    auto const tree = [](int version) {
        Counted made{0, collection_of<janus::List<Counted>>(std::vector<Counted>(count))};
        for (int level = 0; level < 100; ++level) {
            made = {version, {{version}, made, {version}}};
        }
        return made;
    };
    Counted const before = tree(1);
    Counted const after = tree(2);
    Counted::reads = 0;
    REQUIRE(janus::api_delta(before, after).is_some());
    CHECK(Counted::reads < 50 * count);
}

} // namespace api_test
