// Parts of lists and strings that share the storage of the whole, and the oldest entry of a map.
#include <catch2.hpp>

#include <array>
#include <random>
#include <string>
#include <vector>

#include <janus/values.hpp>
#include <janus/values/comparison/identical.hpp>

#include "panic_code.hpp"

TEST_CASE("parts of lists and strings behave like copies", "[values][list]")
{
    // Each element of `list` begins with the letter that `text` and `model` have at its position.
    struct Sample {
        janus::List<janus::String> list;
        janus::String text;
        std::string model;
    };
    std::array<Sample, 3> samples;
    std::minstd_rand dice(1);
    for (int step = 0; step < 2000; ++step) {
        Sample& from = samples[dice() % 3];
        Sample& to = samples[dice() % 3];
        std::int64_t const length = from.list.len();
        auto const front = static_cast<std::int64_t>(dice() % 4);
        auto const back = static_cast<std::int64_t>(dice() % 2);
        auto const choice = dice() % 5;
        if (length < 30 || choice == 0) {
            for (int count = 0; count < 5; ++count) {
                std::string const letter(1, static_cast<char>('a' + dice() % 26));
                from.list.push(janus::String(letter).repeat(30));
                from.text += letter;
                from.model += letter;
            }
        } else if (choice == 1) {
            from.list.remove(0);
            from.text = from.text.substring(1);
            from.model.erase(0, 1);
        } else {
            to.list = &from == &to ? janus::rest_of(std::move(from.list), front, back)
                                   : janus::rest_of(from.list, front, back);
            to.text = from.text.substring(front, length - back);
            to.model = from.model.substr(static_cast<std::size_t>(front),
                                         static_cast<std::size_t>(length - front - back));
        }
        for (Sample const& sample : samples) {
            std::string initials;
            for (janus::String const& element : sample.list) {
                initials += element.view().front();
            }
            REQUIRE((initials == sample.model && sample.text.to_std() == sample.model));
        }
    }
}

TEST_CASE("only a large part keeps the storage of the whole alive", "[values][list]")
{
    auto const list = janus::List<int>::filled(0, 100);
    CHECK(janus::sublist(list, 0, 60).begin() == list.begin());
    CHECK(janus::sublist(list, 0, 40).begin() != list.begin());
    CHECK_FALSE(janus::detail::identical(janus::sublist(list, 0, 60), list));
    janus::String const text = janus::String("x").repeat(100);
    CHECK((text.substring(0, 60).begin() == text.begin()));
    CHECK((text.substring(0, 40).begin() != text.begin()));
}

TEST_CASE("a view follows a list whose first element was removed", "[values][list]")
{
    janus::List<int> list = janus::range(0, 99).to_list();
    int const* const second = list.begin() + 1;
    list.remove(0);
    CHECK(list.begin() == second);
    janus::Slice<int> const view(list);
    CHECK(view[0] == 1);
    list.push(100);
    view.change(1) = -1;
    CHECK(list.take(3) == janus::List<int>{1, -1, 3});
}

TEST_CASE("a table finds its oldest entry without passing the removed ones", "[values][map]")
{
    janus::detail::HashTable<int, janus::detail::Itself> table;
    for (int key = 0; key < 200; ++key) {
        table.insert(key, [key] { return key; });
        table.remove(key - 10);
        REQUIRE(
            (table.slot_array()[table.leading_holes()].entry == janus::some(std::max(0, key - 9))));
    }
}

TEST_CASE("a table does not grow while new entries replace the oldest", "[values][map]")
{
    constexpr int live = 150;
    janus::detail::HashTable<int, janus::detail::Itself> table;
    std::size_t capacity_when_filled = 0;
    for (int key = 0; key < 20 * live; ++key) {
        table.insert(key, [key] { return key; });
        table.remove(key - live);
        if (key == live) {
            capacity_when_filled = table.slot_array().capacity();
        }
    }
    CHECK(table.size() == live);
    CHECK(table.slot_array().capacity() == capacity_when_filled);
}

TEST_CASE("a product that overflows and an invalid radix panic", "[values]")
{
    CHECK(panic_code([] { janus::range(1, 20).product(); }) == "P002");
    CHECK(panic_code([] { janus::String("1").parse_int(1); }) == "P004");
    CHECK(panic_code([] { janus::String("1").parse_int(37); }) == "P004");
}

TEST_CASE("copies of a string append in place without disturbing each other", "[values][string]")
{
    janus::String text = janus::String("x").repeat(100);
    text += "y"; // this leaves spare capacity
    janus::String first = text;
    janus::String second = text;
    first += "1";
    second += "2";
    CHECK(first.view().data() == text.view().data());
    CHECK((text.ends_with("xy") && first.ends_with("xy1") && second.ends_with("xy2")));
}

TEST_CASE("inserting at the front of a list moves few elements", "[values][list]")
{
    janus::List<janus::String> list;
    std::size_t reallocations = 0;
    for (std::int64_t n = 0; n < 2'000; ++n) {
        janus::String const* const first = list.begin();
        list.insert(0, janus::to_text(n).pad_start(30));
        reallocations += list.begin() + 1 != first ? 1U : 0U;
    }
    CHECK(reallocations < 50);
    janus::List<janus::String> const copy = list;
    CHECK(list.remove(700).trim() == "1299");
    CHECK((list[699] == copy[699] && list[700] == copy[701] && list[0].trim() == "1999"));
}
