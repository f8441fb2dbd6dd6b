#include <catch2.hpp>

#include <cstdint>
#include <limits>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <janus/values.hpp>

#include "sample_types.hpp"

namespace hashing {

using janus::hash_of;
using janus::List;
using janus::String;

// Has the `impl Eq` and the `impl Hash` that the manual shows.
struct Name {
    String text;

    friend bool operator==(Name const& a, Name const& b)
    {
        return a.text.to_lower() == b.text.to_lower();
    }
    friend std::int64_t janus_hash(Name const& name) { return janus::hash(name.text.to_lower()); }
};

// Has the same `hash` for all values.
struct Colliding {
    int number;

    friend bool operator==(Colliding const&, Colliding const&) = default;
    friend std::int64_t janus_hash(Colliding const&) { return 0; }
};

constexpr std::int64_t key_count = 2048;
// Random hashes need 1.5 probes for each key at this load, with a deviation of about 0.04.
constexpr double max_mean_probes = 2;

// Inserts `make_key(0)`, `make_key(1)` and so on, and returns the mean number of probes that the
// table's hashes need in an index that is half full.
template <class MakeKey> double mean_probes(MakeKey make_key)
{
    janus::detail::HashTable<decltype(make_key(0)), janus::detail::Itself> table;
    for (std::int64_t i = 0; i < key_count; ++i) {
        auto const key = make_key(i);
        table.insert(key, [&key] { return key; });
    }
    REQUIRE(table.size() == key_count);
    std::vector<char> is_used(2 * key_count);
    int probes = 0;
    for (auto const& slot : table.slot_array()) {
        std::size_t at = slot.hash % is_used.size();
        for (++probes; is_used[at] != 0; ++probes) {
            at = (at + 1) % is_used.size();
        }
        is_used[at] = 1;
    }
    return static_cast<double>(probes) / key_count;
}

// Like `mean_probes`, for those keys whose public hashes lie in a sixteenth of the index.
template <class MakeKey> double mean_probes_of_chosen(MakeKey make_key)
{
    std::int64_t next = 0;
    return mean_probes([&](std::int64_t) {
        while (hash_of(make_key(next)) % (2 * key_count) >= key_count / 8) {
            ++next;
        }
        return make_key(next++);
    });
}

String digits(std::int64_t number)
{
    return std::to_string(number);
}

janus::Set<int> const filled_before_main{1, 2, 3};

TEST_CASE("keys that are chosen by their hashes do not form clusters", "[values][hash]")
{
    auto const check = [](auto make_key) {
        CHECK(mean_probes_of_chosen(make_key) < max_mean_probes);
    };
    check([](std::int64_t i) { return i; });
    check([](std::int64_t i) { return static_cast<double>(i); });
    check([](std::int64_t i) { return janus::i128{i} << 64; });
    check([](std::int64_t i) { return digits(i); });
    check([](std::int64_t i) { return digits(i) + String(" and more than sixteen bytes"); });
    check([](std::int64_t i) { return janus::Bytes(digits(i).view()); });
    check([](std::int64_t i) { return std::tuple(i, -31 * i); });
    check([](std::int64_t i) { return List<std::int64_t>{1, i}; });
    check([](std::int64_t i) { return sample::Point{0, static_cast<double>(i)}; });
    check([](std::int64_t i) { return sample::Shape{sample::Shape::Circle{i}}; });
    check([](std::int64_t i) { return Name{digits(i)}; });
}

TEST_CASE("keys that differ only in their structure have different hashes", "[values][hash]")
{
    auto const check = [](auto make_key) {
        CHECK(mean_probes(make_key) < max_mean_probes);
        std::set<std::uint64_t> hashes;
        for (std::int64_t i = 0; i < key_count; ++i) {
            hashes.insert(hash_of(make_key(i)));
        }
        CHECK(std::ssize(hashes) == key_count);
    };
    // Makes a list of `zero` and `one` from the bits of a number.
    auto const from_bits = [](auto zero, auto one) {
        return [=](std::int64_t number) {
            List<decltype(zero)> parts;
            for (std::int64_t bit = 1; bit < key_count; bit *= 2) {
                parts.push((number & bit) != 0 ? one : zero);
            }
            return parts;
        };
    };
    using Numbers = List<int>;
    using Maybe = janus::Option<int>;
    check([](std::int64_t i) { return String(std::string(static_cast<std::size_t>(i), '\0')); });
    check([](std::int64_t i) { return i << 52; });
    check([](std::int64_t i) { return janus::Set<std::int64_t>{i, -i - 1}; });
    check(from_bits(std::tuple(String("a"), String()), std::tuple(String(), String("a"))));
    check(from_bits(std::tuple(Numbers{0}, Numbers()), std::tuple(Numbers(), Numbers{0})));
    check(from_bits(std::tuple(Maybe(0), Maybe()), std::tuple(Maybe(), Maybe(0))));
}

TEST_CASE("every byte of a string enters its hashes", "[values][hash]")
{
    janus::detail::SeededHash const seeded;
    for (std::size_t size = 1; size <= 50; ++size) {
        std::string const plain(size, 'a');
        REQUIRE(seeded(plain) == seeded(String(plain)));
        for (std::size_t at = 0; at < size; ++at) {
            std::string changed = plain;
            changed[at] = 'b';
            REQUIRE(seeded(changed) != seeded(plain));
            REQUIRE(hash_of(changed) != hash_of(plain));
        }
    }
}

TEST_CASE("keys that contain a NaN do not form a cluster", "[values][hash]")
{
    double const nan = std::numeric_limits<double>::quiet_NaN();
    CHECK(mean_probes([nan](std::int64_t) { return nan; }) < max_mean_probes);
    CHECK(mean_probes([nan](std::int64_t) { return sample::Point{1, nan}; }) < max_mean_probes);
    CHECK(mean_probes([nan](std::int64_t) { return List<double>{nan}; }) < max_mean_probes);
}

TEST_CASE("equal keys are found, and unequal keys with one hash stay apart", "[values][hash]")
{
    CHECK(filled_before_main.contains(2));
    CHECK(janus::Set<double>{0.0}.contains(-0.0));
    CHECK(janus::Set<Name>{Name{"Ada"}}.contains(Name{"ADA"}));
    CHECK(janus::Set<janus::Set<int>>{janus::Set<int>{1, 2}}.contains(janus::Set<int>{2, 1}));
    janus::Set<Colliding> const colliding{{1}, {2}, {3}, {2}};
    CHECK(colliding.len() == 3);
    CHECK(colliding.contains({3}));
}

TEST_CASE("the hash that programs see is the same in every process", "[values][hash]")
{
    // The test vector of SipHash-2-4 for the bytes 0 to 15.
    CHECK(hash_of(janus::u128{0x0F0E'0D0C'0B0A'0908} << 64 | 0x0706'0504'0302'0100) ==
          0x3F2A'CC7F'57C2'9BDB);
    CHECK(hash_of(std::int64_t{1}) == 0x9E37'79BD'8EF1'B1DE);
    CHECK(hash_of(String("hello, world")) == 0x9A4C'2392'CFE5'A1BC);
}

} // namespace hashing
