// Counts the copies that adapters make of elements.
#include <catch2.hpp>

#include <cstdint>

#include <janus/values.hpp>
#include <janus/values/optimisations/fused.hpp>

namespace iterator_copies_test {

int copies = 0;

struct Counted {
    explicit Counted(std::int64_t number) : id(number) {}
    Counted(Counted const& other) : id(other.id) { ++copies; }
    Counted(Counted&&) = default;
    Counted& operator=(Counted const&) = delete;
    Counted& operator=(Counted&&) = default;

    std::int64_t id;
};

janus::List<Counted> numbered(std::int64_t count)
{
    janus::List<Counted> made;
    while (made.len() < count) {
        made.push(Counted(made.len()));
    }
    copies = 0;
    return made;
}

auto const is_odd = [](Counted const& one) { return one.id % 2 == 1; };
auto const id_of = [](Counted const& one) { return one.id; };
janus::Spread const weighted([](std::int64_t at, Counted const& one) { return at * one.id; });

TEST_CASE("an iterator passes elements on without copying them", "[values][iterator]")
{
    auto const all = numbered(10);
    CHECK(all.iter().filter(is_odd).skip(1).step_by(2).take(5).map(id_of).sum() == 3 + 7);
    CHECK(all.iter().filter(is_odd).rev().map(id_of).next() == 9);
    CHECK(janus::fused(all).filter(is_odd).enumerate().map(weighted).sum() == 3 + 10 + 21 + 36);
    CHECK(copies == 0);
    CHECK(all.iter().filter(is_odd).enumerate().map(weighted).sum() == 70);
    CHECK(copies == 5); // one for each pair
}

TEST_CASE("an element outlives the iterator that has produced it", "[values][iterator]")
{
    auto const make = [](Counted const& one) { return numbered(one.id); };
    janus::Iter<Counted> const inner = numbered(4).iter().flat_map(make);
    // The function advances the iterator that has produced its argument, to the next inner list.
    auto const with_next = [&](Counted const& one) { return inner.next()->id + 10 * one.id; };
    CHECK(inner.map(with_next).join(" ") == "0 10 12");
    CHECK(numbered(3).iter().skip(2).next()->id == 2);
}

TEST_CASE("windows copies each element at most twice", "[values][list]")
{
    for (std::int64_t length = 0; length < 30; ++length) {
        for (std::int64_t width = 2; width < 12; ++width) {
            auto windows = numbered(length).windows(width);
            REQUIRE(copies <= 2 * length);
            REQUIRE(windows.len() == std::max<std::int64_t>(length - width + 1, 0));
            for (std::int64_t at = 0; at < windows.len(); ++at) {
                REQUIRE(windows[at].map(id_of) == janus::range_until(at, at + width).to_list());
                windows[at].push(Counted(-1)); // must not reach the next window
                windows[at][1].id = -1;
            }
        }
    }
}

} // namespace iterator_copies_test
