// Tests janus::Client on real threads and sockets.

#include <chrono>

#include <catch2.hpp>

#include <janus/client.hpp>

#include "../../cluster/workload.hpp"

namespace tcp_client_test {

using janus::seconds;
using wire_sample::PortMsg;
using world_test::Tally;

// A node logs its address while it is being constructed.
struct AddressLog final : janus::Log {
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        if (line.starts_with("clients can connect to ")) {
            address = janus::String(line.substr(line.rfind(' ') + 1));
        }
    }
    janus::String address;
};

janus::Options listening_options()
{
    janus::Options options;
    options.store = "memory";
    options.cluster.listen = "127.0.0.1:0";
    return options;
}

TEST_CASE("a C++ client calls a single node over TCP, and delivers its sends before it ends",
          "[client]")
{
    AddressLog log;
    janus::ActorSystem node(listening_options(), {.log = &log});
    {
        janus::Client client({log.address});
        CHECK(client.grain<Tally>(1).ask_blocking(PortMsg::Count{1, {}}, seconds(60)).unwrap() ==
              1);
        for (std::int64_t number = 2; number <= 100; ++number) {
            client.grain<Tally>(1).send(PortMsg::Count{number, {}});
        }
    }
    CHECK(node.grain<Tally>(1).ask_blocking(PortMsg::Count{0, {}}, seconds(60)).unwrap() == 100);
    CHECK_THROWS_WITH(janus::Client({"192.0.2.1:7470"}),
                      Catch::Matchers::ContainsSubstring("would not be encrypted"));
    CHECK_THROWS_WITH(janus::Client(janus::Options()),
                      Catch::Matchers::ContainsSubstring("needs the address"));
}

// A change of a link wakes every route. The varying delay moves the ask across the resulting turn.
TEST_CASE("a client forwards a message that arrives while its route has nothing to do", "[client]")
{
    using Clock = std::chrono::steady_clock;
    AddressLog log;
    janus::ActorSystem node(listening_options(), {.log = &log});
    janus::Client client({log.address});
    for (std::int64_t key = 0; key < 5'000; ++key) {
        janus::ActorRef<PortMsg> const grain(client.grain<Tally>(key));
        janus::detail::wake(*grain.address().cell);
        for (auto const end = Clock::now() + std::chrono::nanoseconds(key % 200 * 100);
             Clock::now() < end;) {
        }
        REQUIRE(grain.ask_blocking(PortMsg::Count{1, {}}, seconds(20)).unwrap() == 1);
    }
}

} // namespace tcp_client_test
