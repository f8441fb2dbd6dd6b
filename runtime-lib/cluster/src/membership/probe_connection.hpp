#pragma once
// ProbeConnection carries this node's probes to one member, and that member's replies. Probes have
// a connection of their own, so that they never wait behind messages. Create it with
// `std::make_shared`. A handler may release the last reference.

#include <functional>
#include <memory>

#include <janus/detail/seams/net.hpp>

#include "peer/frames.hpp"

namespace janus::detail {

class ProbeConnection : public std::enable_shared_from_this<ProbeConnection> {
public:
    struct Handlers {
        std::function<void()> on_open;
        std::function<void(ProbeFrame const&)> on_reply;
        // Called when the other side has closed or refused the connection.
        std::function<void()> on_lost;
    };

    ProbeConnection(Net& net, std::string address, Hello const& hello, Handlers handlers);

    bool is_open() const noexcept { return stream_ != nullptr; }
    bool is_closed() const noexcept { return !is_open() && !is_dialling_; }
    // The connection must be closed.
    void dial();
    // The connection must be open.
    void send(ProbeFrame const& probe);
    void close() { stream_ = nullptr; }

private:
    void on_dialled(std::unique_ptr<Stream> stream, bool is_refused);
    void on_bytes(std::string_view bytes);

    Net& net_;
    std::string const address_;
    std::string const hello_; // encoded as a frame
    Handlers const handlers_;
    std::unique_ptr<Stream> stream_;
    FrameReader reader_;
    bool is_dialling_ = false;
};

} // namespace janus::detail
