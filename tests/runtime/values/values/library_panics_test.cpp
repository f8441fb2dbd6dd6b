// The library panics with a clear message for arguments that make no sense, and stays within its
// memory whatever the program's functions do. tests/language/run/library_*.jan check the regular
// results.

#include <catch2.hpp>

#include <cmath>
#include <string>

#include <janus/priority_queue.hpp>
#include <janus/sorted_map.hpp>
#include <janus/values.hpp>
#include <janus/values/arithmetic/numeric.hpp>
#include <janus/values/text/characters.hpp>

namespace library_panics_test {

using Numbers = janus::List<std::int64_t>;

template <class F> std::string panic_of(F function)
{
    try {
        function();
    } catch (janus::Panic const& panic) {
        return panic.code() + " " + panic.text();
    }
    return "no panic";
}

TEST_CASE("sizes and positions that make no sense panic", "[values][list]")
{
    Numbers list{1, 2};
    CHECK(panic_of([&] { list.chunks(0); }) == "P001 `chunks` needs a number of at least 1, not 0");
    CHECK(panic_of([&] { list.windows(-1); }) ==
          "P001 `windows` needs a number of at least 1, not -1");
    CHECK(panic_of([&] { list.iter().step_by(0); }) ==
          "P001 `step_by` needs a number of at least 1, not 0");
    CHECK(panic_of([&] { list.swap(0, 2); }) == "P001 index 2 out of bounds for length 2");
    CHECK(panic_of([&] { list.truncate(-1); }).starts_with("P001"));
    CHECK(panic_of([&] { janus::String("a").splitn(-1, ","); }).starts_with("P001"));
    CHECK(list == Numbers{1, 2});

    janus::SortedMap<std::int64_t, bool> map{{1, true}};
    CHECK(panic_of([&] { map.after(0, -1); }).starts_with("P001"));
    CHECK(panic_of([&] { map.before(2, -1); }).starts_with("P001"));
    CHECK(panic_of([&] { map.remove_range(0, 2, -1); }).starts_with("P001"));
    CHECK(map.len() == 1);
}

TEST_CASE("a function that changes the length panics in retain and sort_by", "[values][list]")
{
    Numbers list{2, 1};
    auto const grows = [&list](auto...) {
        list.push(0);
        return false;
    };
    CHECK(panic_of([&] { list.retain(grows); }) ==
          "P001 the length of the collection changed while `retain` was working on it");
    CHECK(list == Numbers{2, 1, 0, 0});
    CHECK(panic_of([&] { list.sort_by(grows); }).starts_with("P001"));
    CHECK(panic_of([&] { list.sort_by_key(grows); }).starts_with("P001"));

    janus::PriorityQueue<std::int64_t> queue{1, 2};
    janus::Deque<std::int64_t> deque{1, 2};
    CHECK(panic_of([&] {
              queue.retain([&](auto) { return queue.pop().is_none(); });
          }).starts_with("P001"));
    CHECK(panic_of([&] {
              deque.retain([&](auto) { return deque.pop_back().is_none(); });
          }).starts_with("P001"));
}

TEST_CASE("expect panics with the caller's message", "[values][result]")
{
    janus::Option<std::int64_t> const port;
    CHECK(panic_of([&] { port.expect("no port"); }) == "P005 no port");
    CHECK(panic_of([&] { port.ok_or(janus::Error("missing")).expect("no port"); }) ==
          "P005 no port: missing");
    CHECK(panic_of([&] { port.ok_or(404).unwrap(); }) == "P005 unwrap of error '404'");
}

TEST_CASE("numbers and characters panic outside their domain", "[values][numbers]")
{
    CHECK(panic_of([] { janus::numeric::clamp(1, 5, 2); }) ==
          "P004 `clamp` needs low <= high, not 5 and 2");
    CHECK(panic_of([] { janus::numeric::clamp(1.0, std::nan(""), 2.0); }).starts_with("P004"));
    CHECK(panic_of([] { janus::saturating::divide(1, 0); }) == "P003 division by zero");
    CHECK(panic_of([] { janus::saturating::power(2, -1); }).starts_with("P002"));
    CHECK(panic_of([] { janus::characters::to_digit(U'1', 37); }) ==
          "P004 a radix must lie between 2 and 36, not 37");
    CHECK(panic_of([] {
              janus::Timestamp::from_seconds(janus::max_of<std::int64_t>);
          }).starts_with("P002"));
}

// A key whose comparison returns random results.
struct Erratic {
    std::int64_t id = 0;

    friend bool operator<(Erratic, Erratic)
    {
        static unsigned random = 1;
        random = random * 1664525 + 1013904223;
        return (random >> 31) != 0;
    }
};

TEST_CASE("ordered collections are safe whatever the comparison says", "[values][map]")
{
    janus::PriorityQueue<Erratic> queue;
    janus::SortedMap<Erratic, std::int64_t> map;
    for (std::int64_t id = 0; id < 300; ++id) {
        queue.push({id});
        map.set({id}, id);
        map.remove({id % 3});
        map.floor({id});
        map.range({0}, {id});
    }
    std::int64_t sum = 0;
    while (auto const popped = queue.pop_min()) {
        sum += popped->id;
    }
    CHECK(sum == 299 * 300 / 2);
    CHECK(map.values().len() == map.len());
}

} // namespace library_panics_test
