// Tests the contract of the platform layer where its Linux and POSIX implementations differ most.

#include <catch2.hpp>

#include <cstdio>
#include <future>
#include <memory>
#include <string>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <janus/seams.hpp>

#include "platform/platform.hpp"
#include "seams/interrupts.hpp"
#include "transport/tcp_net.hpp"

namespace platform_test {

using namespace janus::detail;

struct LockFile {
    LockFile() { ::close(::mkstemp(path.data())); }
    ~LockFile() { std::remove(path.c_str()); }

    int open() const { return ::open(path.c_str(), O_RDWR); }

    // Tests the lock from a child process, with the kind of lock that other programs use.
    bool another_process_sees_lock(off_t offset) const
    {
        pid_t const child = ::fork();
        if (child == 0) {
            int const file = open();
            ::lseek(file, offset, SEEK_SET);
            ::_exit(::lockf(file, F_TLOCK, 1) == 0 ? 0 : 1);
        }
        int status = 0;
        ::waitpid(child, &status, 0);
        return status != 0;
    }

    std::string path = "/tmp/janus-lock-XXXXXX";
};

// Both ends of a connection on loopback.
struct Connection {
    Connection()
    {
        address = net->listen("127.0.0.1:0",
                              [this](auto stream) { accepted.set_value(std::move(stream)); });
        net->connect(address, [this](auto stream, bool) { dialled.set_value(std::move(stream)); });
        server = accepted.get_future().get();
        client = dialled.get_future().get();
    }
    ~Connection() { net->stop(); }

    std::promise<std::unique_ptr<Stream>> accepted;
    std::promise<std::unique_ptr<Stream>> dialled;
    std::promise<void> server_ended;
    std::promise<void> client_ended;
    std::unique_ptr<Net> const net = open_tcp_net(PeerKind::any_host);
    std::string address;
    std::unique_ptr<Stream> server;
    std::unique_ptr<Stream> client;
};

TEST_CASE_METHOD(LockFile, "a byte lock belongs to one descriptor", "[platform]")
{
    int const holder = open();
    int const other = open();
    REQUIRE(platform::lock_byte(holder, 7));
    CHECK_FALSE(platform::is_byte_locked(holder, 7));
    CHECK(platform::is_byte_locked(other, 7));
    CHECK_FALSE(platform::lock_byte(other, 7));
    platform::unlock_byte(other, 7);
    REQUIRE(platform::lock_byte(other, 8));

    ::close(other);
    CHECK(another_process_sees_lock(7));
    CHECK_FALSE(another_process_sees_lock(8));
    ::close(holder);
    CHECK_FALSE(another_process_sees_lock(7));
}

TEST_CASE_METHOD(Connection, "aborting a connection resets it and ends both reads", "[platform]")
{
    server->read([this](std::string_view) { server_ended.set_value(); });
    client->read([this](std::string_view) { client_ended.set_value(); });
    server->abort();
    server_ended.get_future().get();
    client_ended.get_future().get();
    CHECK(client->failure() == std::generic_category().message(ECONNRESET));
}

TEST_CASE_METHOD(Connection, "a port is free as soon as listening stops", "[platform]")
{
    net->stop_listening(address);
    CHECK(net->listen(address, [](auto) {}) == address);
}

} // namespace platform_test

TEST_CASE("the pipe for signals does not replace a closed standard stream", "[platform]")
{
    int const saved = ::dup(STDIN_FILENO);
    ::close(STDIN_FILENO);
    {
        janus::detail::Interrupts const interrupts{[] {}, [] {}};
        struct stat status = {};
        CHECK(::fstat(STDIN_FILENO, &status) == 0);
        CHECK_FALSE(S_ISFIFO(status.st_mode));
    }
    ::dup2(saved, STDIN_FILENO);
    ::close(saved);
}
