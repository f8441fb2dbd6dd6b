#pragma once
// Net: byte streams between nodes. Bytes arrive in order, in pieces of any size. Any thread may
// call; all calls return at once, and all callbacks come on the network's thread, one after the
// other.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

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
};

class Net {
public:
    using Accepted = std::function<void(std::unique_ptr<Stream>)>;
    // Without a stream, `is_refused` says that the machine is there but nobody listens.
    using Connected = std::function<void(std::unique_ptr<Stream>, bool is_refused)>;

    virtual ~Net() = default;
    // Gives the address that it got. Throws ClusterError.
    virtual std::string listen(std::string const& address, Accepted accepted) = 0;
    virtual void connect(std::string const& address, Connected connected) = 0;
    virtual void after(std::int64_t milliseconds, std::function<void()> call) = 0;
    // Waits for the running callback; no other comes. Not on the network's thread.
    virtual void stop() = 0;
};

} // namespace janus::detail
