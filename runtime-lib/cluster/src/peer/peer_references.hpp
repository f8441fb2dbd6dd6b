#pragma once
// PeerReferences names actors and calls in the messages to and from one other node. It outlives the
// local actors, because any of them may hold a `Reply` to a remote caller until it ends.

#include <atomic>
#include <cstdint>

#include "message/node_directory.hpp"
#include "peer/peer_handle.hpp"
#include "wire/references.hpp"

namespace janus::detail {

class Peers;

class PeerReferences final : public ReferenceTable {
public:
    /// `handle` leads to the peer for `node`, and must outlive this object.
    PeerReferences(Peers& peers, NodeId node, PeerHandle const& handle)
        : peers_(peers), node_(node), handle_(handle)
    {}

    /// Returns the actor's name, and allows the other node to send to it. Unlike `export_actor`, it
    /// is for names that do not reach the program, so the actor's end is not reported.
    ActorName name_of(Address actor);
    /// Ensures that the other node is notified when the actor ends, if it is a local plain actor.
    void report_end_of(Address actor);
    /// Notifies the other node that a local actor has ended.
    void send_ended(Address actor) const;

    /// Counts the requests of a client whose reply has yet to be sent through this table. A large
    /// request counts as several; see `weight_of_request`.
    void request_opened(std::size_t weight = 1) noexcept { open_requests_ += weight; }
    void request_closed(std::size_t weight = 1) noexcept { open_requests_ -= weight; }
    std::size_t open_requests() const noexcept { return open_requests_.load(); }

    std::uint64_t this_node() const noexcept override;
    ActorName export_actor(Address actor) override;
    std::uint64_t new_call() override { return next_call_.fetch_add(1, std::memory_order_relaxed); }
    void report_unsent_reply(std::string_view reason) override;
    Address import_actor(ActorName const& name, Protocols const& protocols) override;
    void call_opened(std::uint64_t call, ReplySlot& slot) override;
    void call_closed() noexcept override;
    void send_reply(std::uint64_t call, EncodedReply reply) noexcept override;
    std::int64_t elapsed_milliseconds() noexcept override;

private:
    ActorName identify(Address actor) const;
    Address import_plain_actor(ActorName const& name, Protocols const& protocols);

    Peers& peers_;
    NodeId const node_;
    PeerHandle const& handle_;
    std::atomic<std::uint64_t> next_call_{1};
    std::atomic<std::size_t> open_requests_{0};
};

} // namespace janus::detail
