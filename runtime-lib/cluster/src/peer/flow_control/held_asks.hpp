#pragma once
// HeldAsks keeps the asks for another node while the link cannot send. They are not encoded yet, so
// an ask whose caller gives up can still be dropped. Use it only in the peer's turn.

#include <cstdint>
#include <map>
#include <vector>

#include "message/owned_envelope.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

class HeldAsks {
public:
    struct Ask {
        Address to;
        OwnedEnvelope envelope;
    };

    bool is_empty() const noexcept { return by_receiver_.empty(); }
    /// Returns the memory of the held messages.
    std::size_t bytes() const noexcept { return bytes_; }

    void add(Address to, Envelope* ask);
    /// Removes and returns the asks for one receiver, oldest first.
    std::vector<Ask> take_for(Address receiver);
    /// Removes and returns all asks. Those for one receiver keep their order.
    std::vector<Ask> take_all();

private:
    std::map<std::uint64_t, std::vector<Ask>> by_receiver_; // by `receiver_key`
    std::size_t bytes_ = 0;
};

} // namespace janus::detail
