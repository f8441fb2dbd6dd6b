#include <catch2.hpp>

#include <set>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <janus/actor.hpp>
#include <janus/encoding.hpp>
#include <janus/system.hpp>

#include "seams/processes.hpp"

namespace digits_test {

using janus::Bytes;
using janus::String;

std::string outcome(janus::Result<Bytes, janus::DecodeError> const& result)
{
    if (result.is_ok()) {
        return std::string(result->view());
    }
    auto const& [place, problem] = janus::as<janus::DecodeError::Invalid>(result.error());
    return fmt::format("{}: {}", place.view(), problem.view());
}

TEST_CASE("base64 and hex agree with other encoders at every length", "[encoding]")
{
    Bytes bytes;
    for (int length = 0; length < 300; bytes.push(static_cast<std::uint8_t>(251 + 7 * length++))) {
        std::array<unsigned char, 401> buffer{};
        int const size = EVP_EncodeBlock(buffer.data(), bytes.begin(), length);
        String const padded = std::string(buffer.begin(), buffer.begin() + size);
        String const for_url = padded.replace("+", "-").replace("/", "_").replace("=", "");
        String const hex = fmt::format("{:02x}", fmt::join(bytes, ""));
        REQUIRE(janus::base64_encode(bytes) == padded);
        REQUIRE(janus::base64_encode(bytes, /*for_url=*/true) == for_url);
        REQUIRE(janus::hex_encode(bytes) == hex);
        REQUIRE(janus::base64_decode(padded).unwrap() == bytes);
        REQUIRE(janus::base64_decode(for_url).unwrap() == bytes);
        REQUIRE(janus::hex_decode(hex).unwrap() == bytes);
        REQUIRE(janus::hex_decode(hex.to_upper()).unwrap() == bytes);
    }
}

TEST_CASE("an error in base64 or hex names the first byte that is not a digit", "[encoding]")
{
    for (std::size_t length = 1; length < 15; ++length) {
        for (std::size_t at = 0; at < length; ++at) {
            for (char const wrong : {'\0', ' ', '@', '\x80', '\xFF'}) {
                std::string const text = std::string(at, 'a') + std::string(length - at, wrong);
                std::string const single = std::string(length, 'a').replace(at, 1, 1, wrong);
                REQUIRE(outcome(janus::hex_decode(text)) == fmt::format("byte {}: not hex", at));
                REQUIRE(outcome(janus::base64_decode(single)) ==
                        fmt::format("byte {}: not base64", at));
            }
        }
    }
    CHECK(outcome(janus::hex_decode("abc")) == "byte 3: hex ends too early");
    CHECK(outcome(janus::base64_decode("YWJjZ=")) == "byte 5: base64 ends too early");
    CHECK(outcome(janus::base64_decode("YQ===")) == "byte 2: not base64");
    CHECK(outcome(janus::base64_decode("YW\r\nJjZA=\n=\n")) == "abcd");
    CHECK(outcome(janus::base64_decode("YW\n!")) == "byte 2: not base64");
}

TEST_CASE("UUIDs differ across several supplies of random bytes", "[encoding]")
{
    auto const count_distinct = []() -> janus::Task<std::size_t> {
        std::set<String> seen;
        for (int i = 0; i < 1'000; ++i) {
            String const made = i % 2 == 0 ? janus::uuid_v4() : janus::uuid_v7();
            if (made.split("-").map([](String const& part) { return part.len(); }).join(" ") ==
                    "8 4 4 4 12" &&
                made[14] == (i % 2 == 0 ? '4' : '7')) {
                seen.insert(made.substring(19));
            }
        }
        co_return seen.size();
    };
    CHECK(janus::ActorSystem().run(count_distinct) == 1'000);
}

TEST_CASE("a forked child does not repeat the UUIDs of its parent", "[encoding]")
{
    auto const differ = []() -> janus::Task<bool> {
        janus::uuid_v4(); // fills the supply
        auto const child =
            janus::detail::run_forked([] { return janus::uuid_v4().to_std(); }, janus::minutes(1));
        co_return child.value&& child.value->size() == 36 &&
            janus::uuid_v4().to_std() != *child.value;
    };
    CHECK(janus::ActorSystem().run(differ));
}

} // namespace digits_test
