#pragma once
// RemoteMonitors carries the signals between the actors of this node and those of one other node.
// It records the monitors and links between them, so that it can fire or remove them all if the
// other node is lost. Use it only in the peer's turn.

#include <cstdint>
#include <map>
#include <utility>

#include "message/signal.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

class RemoteMonitors {
public:
    RemoteMonitors(PeerContext const& context, SendQueue& queue) : context_(context), queue_(queue)
    {}

    /// Sends a signal that a local actor has addressed to an actor on the other node.
    void send(Signal& signal);
    /// Responds to such a signal in place of the other node, which is not a member.
    static void refuse(Signal& signal);
    void on_signal(SignalFrame const& frame);
    /// Fires the monitors and links of local actors, and removes those of the other node.
    void on_node_lost();

    /// Returns whether a local actor's monitor with this number waits for the other node.
    bool is_watching(std::uint64_t monitor) const { return watching_.contains(monitor); }
    std::size_t watching_count() const noexcept { return watching_.size(); }
    std::size_t watched_count() const noexcept { return watched_.size(); }
    std::size_t link_count() const noexcept { return links_.size(); }

private:
    struct Monitor {
        Address watcher;
        Address target;
        std::uint64_t remote_number = 0; // set if the watcher is on the other node
    };
    struct ActorLink {
        Address here;
        Address there;
    };
    using LinkKey = std::pair<std::uint64_t, std::uint64_t>;

    static LinkKey key_of(Address here, Address there)
    {
        return {receiver_key(here), receiver_key(there)};
    }
    void send_frame(SignalFrame::What what, Signal const& signal, std::uint64_t monitor = 0);
    void send_down(Signal const& signal);
    void on_lost_message(Signal const& lost);
    void send_noproc(SignalFrame::What what, SignalFrame const& request);
    void on_monitor(SignalFrame const& frame, Address target, Address watcher);
    void on_demonitor(std::uint64_t remote_number);
    void on_down(SignalFrame const& frame);

    PeerContext const& context_;
    SendQueue& queue_;
    // Each node numbers monitors itself, and frames carry the number from the watcher's node.
    std::map<std::uint64_t, Monitor> watching_;            // with remote targets, by local number
    std::map<std::uint64_t, Monitor> watched_;             // with local targets, by local number
    std::map<std::uint64_t, std::uint64_t> local_numbers_; // of `watched_`, by remote number
    std::map<LinkKey, ActorLink> links_;
};

} // namespace janus::detail
