#pragma once
// NodeConnection is a single connection from a client to whichever node has an address. It
// exchanges the handshake, explains why that has failed, and reads frames. Use it only on the
// network thread.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include <janus/detail/seams/net.hpp>

#include "peer/frames.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Explains to the user why an address has led to no node.
struct ConnectFailure {
    std::string reason;
    bool is_refusal = false; // a node is there, but it and this client do not accept each other
};

/// Returns an id for a new client.
std::uint64_t new_client_id(Random& random);

class NodeConnection {
public:
    /// `on_event` must poll the task that uses this connection. It is not called once the
    /// connection has been destroyed.
    NodeConnection(Net& net, std::function<void()> on_event);

    /// Dials and sends `hello`, and yields the node's handshake. Call it once.
    PolledTask<std::variant<Hello, ConnectFailure>> open(std::string address, Hello hello);
    /// Yields the next frame, which is valid until the network thread runs its next callback.
    /// Yields nothing if the connection has ended or timed out.
    PolledTask<std::optional<Frame>> next_frame();

    /// Makes all waits end after this time, instead of the time that was set before.
    void set_timeout(Duration timeout);
    bool has_timed_out() const noexcept { return state_->has_timed_out; }
    /// Returns the stream. The connection must be open.
    Stream& stream() const noexcept { return **state_->stream; }
    /// Hands over the open stream, whose further bytes go to `received`. Returns null if the stream
    /// has ended. Do not call it from `on_event`.
    std::unique_ptr<Stream> release(Stream::Received received);

private:
    struct State {
        std::function<void()> on_event;
        std::optional<std::unique_ptr<Stream>> stream{}; // holds null if dialling has failed
        FrameReader reader{};
        std::uint64_t timeout_number = 0;
        bool is_port_closed = false;
        bool has_ended = false;
        bool has_timed_out = false;
    };

    // Returns a callback that applies `change` to the state, unless the connection is gone.
    template <class Change> auto callback(Change change);
    ConnectFailure explain_missing_handshake() const;

    Net& net_;
    std::shared_ptr<State> const state_;
    // A stream's callback cannot be replaced, so it calls this one.
    std::shared_ptr<Stream::Received> const received_ = std::make_shared<Stream::Received>();
};

} // namespace janus::detail
