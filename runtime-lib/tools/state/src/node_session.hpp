#pragma once
// NodeSession is the link of `janusc call` to one node. Unlike a client's link, it carries frames
// that the caller has encoded, and it does not reconnect. Its functions block, and must be called
// on one thread.

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include <janus/options.hpp>

#include "client/node_connection.hpp"
#include "roles/cluster_network.hpp"

namespace janus::tool {

class NodeSession {
public:
    /// Connects to the first node in `options.cluster.connect` that can take messages. The options
    /// must outlive the session. Throws ClusterError with the reason for each address.
    explicit NodeSession(Options const& options);
    /// Tells the node that the client has ended.
    ~NodeSession();
    NodeSession(NodeSession const&) = delete;
    NodeSession& operator=(NodeSession const&) = delete;

    /// Sends a frame, and returns the next frame of type `F`. Fails with `Timeout` or `NodeLost`.
    template <class F> Result<F> exchange(std::string const& frame, Duration timeout)
    {
        std::optional<std::string> content;
        bool has_timed_out = false;
        run([&] { return send_and_receive(frame, F::kind, timeout, content, has_timed_out); });
        if (Option<F> decoded = content ? detail::decode_record<F>(*content) : Option<F>()) {
            return *std::move(decoded);
        }
        return has_timed_out ? AskError{AskError::Timeout{}} : AskError{AskError::NodeLost{}};
    }

private:
    // Runs a task on the network thread, and waits for its end.
    void run(std::function<detail::PolledTask<>()> const& start);
    void poll();
    void send_heartbeats();

    detail::PolledTask<> connect(std::string address, std::string& failure);
    detail::PolledTask<> send_and_receive(std::string const& frame, detail::FrameKind kind,
                                          Duration timeout, std::optional<std::string>& content,
                                          bool& has_timed_out);
    detail::PolledTask<std::optional<std::string>> receive(detail::FrameKind kind);
    detail::PolledTask<> close();

    Options const& options_;
    detail::ClusterNetwork network_;
    // Only the network thread uses the remaining members.
    std::optional<detail::NodeConnection> connection_;
    std::optional<std::uint64_t> received_bytes_; // set once the node has accepted the connection
    std::optional<detail::PolledTask<>> task_;
    std::shared_ptr<std::promise<void>> task_done_;
};

} // namespace janus::tool
