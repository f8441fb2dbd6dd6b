#pragma once
// LinkLoad follows the acknowledgements of one link. It knows whether the link has stalled, and
// refuses the asks that would not cross it by their deadline. Use it only in the peer's turn.

#include <cstdint>

#include "message/mailbox/delay_predictor.hpp"
#include "peer/link/reliable_link.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

class LinkLoad {
public:
    LinkLoad(PeerContext const& context, ReliableLink const& link) : context_(context), link_(link)
    {}

    /// Call it after frames have been queued or acknowledged.
    void update();
    /// Forgets all measurements, because the link begins again at position 0.
    void reset();
    /// Returns whether, at the last update, no byte had been acknowledged for half a second.
    bool is_stalled() const noexcept { return is_stalled_; }
    /// Returns whether the ask may queue behind the unacknowledged bytes and `held_bytes`. A
    /// refusal is reported, but the caller must fail the ask.
    bool admit(ReplySlot const& request, std::size_t held_bytes);

private:
    std::uint64_t acked() const noexcept { return link_.end() - link_.unacked_bytes(); }

    PeerContext const& context_;
    ReliableLink const& link_;
    DelayPredictor predictor_;
    // These three are positions on the link, in bytes.
    std::uint64_t round_start_ = 0;
    std::uint64_t round_end_ = 0;
    std::uint64_t last_acked_ = 0;
    Duration last_progress_;
    bool is_stalled_ = false;
};

} // namespace janus::detail
