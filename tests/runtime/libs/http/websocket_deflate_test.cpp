// The negotiation and the payloads of permessage-deflate (RFC 7692).

#include <catch2.hpp>

#include <janus/encoding.hpp>

#include "http/websocket.hpp"

namespace {

std::string inflated_hex(char const* payload)
{
    return janus::detail::inflate_message(janus::hex_decode(payload)->view(), 100)
        .value_or("damaged");
}

// Returns what the response adds to the parameters that every response has.
std::string response_to_offers(std::string const& offers)
{
    auto const response = janus::detail::accept_deflate_offer(offers);
    return response ? response->substr(janus::detail::deflate_offer.size()) : "declined";
}

} // namespace

TEST_CASE("a compressed message is read beyond a final block", "[websocket]")
{
    CHECK(inflated_hex("f348cdc9c9d75100002acf2fca490100") == "Hello, world");
    CHECK(inflated_hex("f348cdc9c90700f348cdc9c9070000") == "HelloHello");
    // The second block is a reference to the text of the first.
    CHECK(inflated_hex("f348cdc9c90700f200110000") == "HelloHello");
    CHECK(inflated_hex("f348cdc9c90700ff") == "damaged");
}

TEST_CASE("a compressed message may end after any whole block, but not within one", "[websocket]")
{
    for (char const* const hello : {"f248cdc9c90700", "000500faff48656c6c6f00", "f348cdc9c9070000",
                                    "f348cdc9c90700", "f248cdc9c907000000ffff"}) {
        CHECK(inflated_hex(hello) == "Hello");
    }
    for (char const* const empty : {"", "00", "01", "0300"}) {
        CHECK(inflated_hex(empty).empty());
    }
    CHECK(inflated_hex("f248cd") == "damaged");
    CHECK(inflated_hex("002000dfff48656c6c6f") == "damaged");
}

TEST_CASE("decompression restores a message, and stops soon after the limit", "[websocket]")
{
    for (std::size_t const size : {16'383U, 16'384U, 16'385U, 32'768U}) {
        std::string const message(size, 'x');
        CHECK(janus::detail::inflate_message(janus::detail::deflate_message(message), size) ==
              message);
    }
    std::string const bomb = janus::detail::deflate_message(std::string(1'000'000, 'x'));
    CHECK(janus::detail::inflate_message(bomb, 100).value().size() < 20'000);
}

TEST_CASE("each offer of compression is judged by itself", "[websocket]")
{
    std::string const name = "permessage-deflate";
    CHECK(response_to_offers(name + "; server_max_window_bits=8, " + name).empty());
    CHECK(response_to_offers("other; a=\"1, 2\", " + name + "; client_max_window_bits").empty());
    CHECK(response_to_offers(name + "; x, " + name + " ; server_max_window_bits = \"12\"") ==
          "; server_max_window_bits=9");
    CHECK(response_to_offers("other; a=\"1, " + name + ", 2\"") == "declined");
    for (char const* const invalid :
         {"server_max_window_bits", "server_max_window_bits=16", "server_max_window_bits=09",
          "client_max_window_bits=7", "client_max_window_bits=", "any_no_context_takeover",
          "server_no_context_takeover=1", "client_max_window_bits; client_max_window_bits"}) {
        CAPTURE(invalid);
        CHECK(response_to_offers(name + "; " + invalid) == "declined");
    }
}

TEST_CASE("a client accepts only the compression that it has offered", "[websocket]")
{
    using janus::detail::is_valid_deflate_response;
    std::string const valid = "permessage-deflate; server_no_context_takeover";
    CHECK(is_valid_deflate_response(valid));
    CHECK(is_valid_deflate_response(valid + "; server_max_window_bits=8"));
    CHECK_FALSE(is_valid_deflate_response("permessage-deflate"));
    CHECK_FALSE(is_valid_deflate_response("other; server_no_context_takeover"));
    CHECK_FALSE(is_valid_deflate_response(valid + "; client_max_window_bits=8"));
    CHECK_FALSE(is_valid_deflate_response(valid + "; unknown"));
    CHECK_FALSE(is_valid_deflate_response(valid + ", other"));
}
