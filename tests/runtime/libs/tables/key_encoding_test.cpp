// The stored form of a key must sort as its value does, and must never change.

#include <cmath>
#include <limits>
#include <string>
#include <tuple>
#include <vector>

#include <catch2.hpp>

#include <janus/table.hpp>

#include "tables/key_encoding.hpp"

namespace {

template <class K> std::string stored_key(K const& key)
{
    return janus::detail::encode_table_key(&key, janus::detail::wire_type<K>);
}

template <class K> void check_key_order(std::vector<K> const& ascending)
{
    std::string previous;
    for (K const& key : ascending) {
        std::string const stored = stored_key(key);
        CHECK(previous < stored);
        CHECK(stored < "\xFF");
        K decoded{};
        REQUIRE(janus::detail::decode_table_key(stored, &decoded, janus::detail::wire_type<K>));
        CHECK(stored_key(decoded) == stored);
        previous = stored;
    }
}

} // namespace

TEST_CASE("the keys of a table sort as their values do", "[tables]")
{
    using janus::String;
    using namespace std::string_view_literals;
    constexpr double infinity = std::numeric_limits<double>::infinity();
    constexpr auto max_i128 = static_cast<janus::i128>(~janus::u128{} >> 1);
    check_key_order<std::int64_t>({INT64_MIN, -257, -256, -255, -1, 0, 1, 255, 256, INT64_MAX});
    check_key_order<std::int8_t>({-128, -1, 0, 127});
    check_key_order<std::uint64_t>({0, 255, 256, UINT64_MAX});
    check_key_order<janus::i128>({-max_i128 - 1, -max_i128, -1, max_i128});
    check_key_order<bool>({false, true});
    check_key_order<double>({-infinity, -1.5, -1e-300, 0, 1e-300, 2, infinity, -std::nan("")});
    check_key_order<float>({-1.5F, 0, 0.1F});
    check_key_order<janus::Duration>({janus::seconds(-1), {}, janus::nanoseconds(1)});
    check_key_order<janus::Timestamp>({janus::Timestamp::from_microseconds(-1), {}});
    check_key_order<std::tuple<String, std::int64_t>>({{"", 9},
                                                       {String("\0"sv), -1},
                                                       {"a", -5},
                                                       {"a", INT64_MAX},
                                                       {String("a\0"sv), 0},
                                                       {"é", 0}});
    check_key_order<janus::Bytes>({{}, janus::Bytes("\0\xFF"sv), janus::Bytes("\xFF\xFF"sv)});
    CHECK(stored_key(-0.0) == stored_key(0.0));
}

TEST_CASE("the stored form of a table's key stays the same", "[tables]")
{
    using namespace std::string_view_literals;
    std::tuple const key(janus::String("a\0"sv), std::int64_t{258}, std::int8_t{-1}, 1.0);
    CHECK(stored_key(key) == "\x01"
                             "a\0\xFF\0"
                             "\x22\x01\x02"
                             "\x1F\xFE"
                             "\x02\xBF\xF0\0\0\0\0\0\0"sv);
    std::int8_t narrow = 0;
    CHECK(!janus::detail::decode_table_key(stored_key(128), &narrow,
                                           janus::detail::wire_type<std::int8_t>));
}
