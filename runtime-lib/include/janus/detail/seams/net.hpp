#pragma once
// Net: byte streams to other nodes, and to clients. Bytes arrive in order, in pieces of any size.
// Any thread may call; all calls return at once, and all callbacks come on the network's thread,
// one after the other.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <janus/seams.hpp>

namespace janus::detail {

class Stream {
public:
    using Received = std::function<void(std::string_view piece)>;

    Stream() = default;
    Stream(Stream const&) = delete;
    Stream& operator=(Stream const&) = delete;
    // Closes it when all that was written has left; no callback begins afterwards.
    virtual ~Stream() = default;

    // Call once. `received` also gets what came before; an empty piece is the end of the stream.
    virtual void read(Received received) = 0;
    virtual void write(std::string_view bytes) = 0;
    // Busy polling, where that spares waking a thread: `received` gets the next piece on this one,
    // if it comes while `goes_on`.
    virtual bool poll(std::function<bool()> const& /* goes_on */) { return false; }

    // -- flow control
    // One more piece may come. The other side's writes then pile up.
    virtual void pause_reading(bool is_paused) = 0;
    // Bytes that the network has not taken yet; not 0 during a handshake.
    virtual std::size_t unsent() = 0;
    // Before `read`. It is called whenever that has become 0.
    virtual void on_sent(std::function<void()> sent) = 0;

    // Bytes that the network has taken, and the other side not yet.
    virtual std::size_t unacknowledged() { return 0; }

    // The other side reads an end behind what was written; this one may read on.
    virtual void finish() = 0;
    // Both sides read an end, and what is on its way is lost.
    virtual void abort() = 0;
    // Once its end is told: the cause, unless the other side has finished.
    virtual std::string failure() = 0;
    virtual std::string other_address() = 0;
};

class AddressInUse : public ClusterError {
public:
    using ClusterError::ClusterError;
};

class Net {
public:
    // Without a stream: the process has no file handle left for who waits.
    using Accepted = std::function<void(std::unique_ptr<Stream>)>;
    // Without a stream, `is_refused` says that the machine is there but nobody listens.
    using Connected = std::function<void(std::unique_ptr<Stream>, bool is_refused)>;

    virtual ~Net() = default;
    // Gives the address that it got. Throws ClusterError.
    virtual std::string listen(std::string const& address, Accepted accepted) = 0;
    // At an address that `listen` gave.
    virtual void stop_listening(std::string const& address) = 0;
    virtual void connect(std::string const& address, Connected connected) = 0;
    virtual void after(std::int64_t milliseconds, std::function<void()> call) = 0;
    // Waits for the running callback; no other comes. Not on the network's thread.
    virtual void stop() = 0;
};

} // namespace janus::detail
