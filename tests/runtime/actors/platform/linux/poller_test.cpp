// Tests a TCP stream that is read through a Poller. The test's own thread does the polling.

#include <catch2.hpp>

#include <future>
#include <memory>
#include <string>
#include <thread>

#include "seams/poller.hpp"
#include "seams/threads.hpp"
#include "transport/tcp_net.hpp"

namespace poller_test {

using namespace janus::detail;

struct PolledStream {
    PolledStream()
    {
        if (poller == nullptr) {
            return;
        }
        std::string const address = net->listen(
            "127.0.0.1:0", [this](auto stream) { accepted.set_value(std::move(stream)); });
        net->connect(address, [this](auto stream, bool) { dialled.set_value(std::move(stream)); });
        server = accepted.get_future().get();
        client = dialled.get_future().get();
        server->read_through(poller);
        server->read([this](std::string_view piece) {
            received += piece;
            has_ended = piece.empty();
            reading_thread = std::this_thread::get_id();
        });
        await_network_thread();
    }
    ~PolledStream() { net->stop(); }

    // Returns when the network thread has run everything that was posted to it before.
    void await_network_thread()
    {
        auto const reached = std::make_shared<std::promise<void>>();
        net->after(0, [reached] { reached->set_value(); });
        reached->get_future().get();
    }
    std::size_t poll() { return Poller::Claim(poller.get()).poll(); }
    void wait(std::uint32_t seen) { Poller::Claim(poller.get()).wait(events, seen, {}); }
    template <class Condition> void poll_until(Condition holds)
    {
        while (!holds()) {
            wait(events.epoch());
        }
    }
    // Makes the client read until the end, which yields the number of bytes that it has received.
    std::future<std::size_t> drain_client()
    {
        client->read([this, total = std::size_t{0}](std::string_view piece) mutable {
            total += piece.size();
            if (piece.empty()) {
                client_ended.set_value(total);
            }
        });
        return client_ended.get_future();
    }

    std::promise<std::unique_ptr<Stream>> accepted;
    std::promise<std::unique_ptr<Stream>> dialled;
    std::promise<std::size_t> client_ended;
    std::string received; // this field and the next two describe the server's end
    bool has_ended = false;
    std::thread::id reading_thread;
    EventCount events;
    std::shared_ptr<Poller> const poller = Poller::open(); // null with the POSIX fallback
    std::unique_ptr<Net> const net = open_tcp_net(PeerKind::any_host);
    std::unique_ptr<Stream> server;
    std::unique_ptr<Stream> client;
};

TEST_CASE_METHOD(PolledStream, "a stream can be read through a poller", "[platform]")
{
    if (poller == nullptr) {
        return;
    }

    SECTION("one thread at a time polls")
    {
        Poller::Claim const first(poller.get());
        CHECK(bool(first));
        CHECK_FALSE(bool(Poller::Claim(poller.get())));
    }
    SECTION("the polling thread receives the bytes and the end")
    {
        client->write("one");
        client->finish();
        poll_until([&] { return has_ended; });
        CHECK(received == "one");
        CHECK(reading_thread == std::this_thread::get_id());
        CHECK(poll() == 0);
    }
    SECTION("a wake-up ends the sleep, whether it comes before or during it")
    {
        std::uint32_t const seen = events.epoch();
        std::jthread const waker([&] { events.wake_one(); });
        wait(seen);
        wait(seen - 1);
    }
    SECTION("a paused stream leaves the poller, and returns without losing a byte")
    {
        server->pause_reading(true);
        client->write("one");
        poll_until([&] { return received == "one"; });
        client->write("two");
        CHECK(poll() == 0);
        server->pause_reading(false);
        await_network_thread();
        client->write("three");
        poll_until([&] { return received == "onetwothree"; });
        CHECK(reading_thread == std::this_thread::get_id());
    }
    SECTION("the network thread sends what the kernel's buffer cannot take")
    {
        std::size_t written = 0;
        for (std::string const block(1 << 20, 'x'); server->unsent() < 2 * block.size();) {
            server->write(block);
            written += block.size();
        }
        server->finish();
        CHECK(drain_client().get() == written);
        client->write("one");
        poll_until([&] { return received == "one"; });
    }
    SECTION("aborting the stream ends its read")
    {
        server->abort();
        poll_until([&] { return has_ended; });
    }
    SECTION("a closed stream releases its socket although no thread polls")
    {
        server.reset();
        CHECK(drain_client().get() == 0);
    }
}

} // namespace poller_test
