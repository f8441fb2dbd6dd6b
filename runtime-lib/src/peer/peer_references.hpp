#pragma once
// PeerReferences names actors and calls in the messages to and from one other node. It outlives the
// local actors, because any of them may hold a `Reply` to a remote caller until it ends.

#include <atomic>
#include <cstdint>

#include "wire/references.hpp"

namespace janus::detail {

class Peers;

class PeerReferences final : public ReferenceTable {
public:
    // `target` is the peer's cell.
    PeerReferences(Peers& peers, Cell& target) : peers_(peers), peer_cell_(target) {}

    std::uint64_t this_node() const noexcept override;
    ActorName export_actor(Address actor) override;
    std::uint64_t new_call() override { return next_call_.fetch_add(1, std::memory_order_relaxed); }
    void report_unsent_reply(std::string_view reason) override;
    Address import_actor(ActorName const& name, Protocols const& protocols) override;
    void call_opened(std::uint64_t call, ReplySlot& slot) override;
    void send_reply(std::uint64_t call, EncodedReply reply) noexcept override;
    std::int64_t elapsed_milliseconds() noexcept override;

private:
    Peers& peers_;
    Cell& peer_cell_;
    std::atomic<std::uint64_t> next_call_{1};
};

} // namespace janus::detail
