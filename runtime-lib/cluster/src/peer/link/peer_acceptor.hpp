#pragma once
// PeerAcceptor accepts the connections that other nodes dial, and checks their handshakes. It
// passes a data connection to the peer of its node, and serves probe connections itself. Use it
// only on the network thread.

#include <cstdint>
#include <map>
#include <memory>

#include <janus/detail/seams/net.hpp>

#include "peer/frames.hpp"

namespace janus::detail {

class Peers;

class PeerAcceptor {
public:
    explicit PeerAcceptor(Peers& peers) : peers_(peers) {}

    void accept(std::unique_ptr<Stream> stream);
    /// Closes the probe connections, because they were meant for this node's former member id.
    void close_probe_connections() { probers_.clear(); }

private:
    struct Incoming;
    struct ProbeStream {
        std::unique_ptr<Stream> stream;
        bool has_probed = true; // since the last check for silence
    };

    void close_silent_probers_later();
    void on_bytes(Incoming& incoming, std::string_view piece);
    void read_handshake(Incoming& incoming, bool has_ended);
    bool admit(Option<Hello> const& hello, Stream& stream);
    void accept_client(Incoming& incoming, std::unique_ptr<Stream> stream, Hello const& hello);
    std::string reason_to_refuse_client(Hello const& hello) const;
    void reply_to_probes(Incoming& incoming, bool has_ended);

    Peers& peers_;
    // The streams are keyed by `Incoming::number`.
    std::map<std::uint64_t, std::unique_ptr<Stream>> unauthenticated_;
    std::map<std::uint64_t, ProbeStream> probers_;
    bool is_silence_check_planned_ = false;
};

} // namespace janus::detail
