#pragma once
// PeerHandle lets any thread run code in a peer's turn. It is small and copyable, and is safe to
// use after the peer has been destroyed, in which case the code does not run.

#include <cstdint>
#include <utility>

#include "message/signal.hpp"

namespace janus::detail {

class Peer;

/// The generation of a peer's own cell. No actor has this generation, so a reference to a remote
/// actor never matches the peer itself.
inline constexpr std::uint32_t peer_generation = 0;

struct PeerHandle {
    Cell* cell = nullptr;
    Peer* peer = nullptr;

    /// Runs `work(peer)` in the peer's turn, after everything that was sent to the peer before.
    template <class F> void post(F work) const
    {
        auto call = make_call([to = peer, work = std::move(work)](Cell&) mutable { work(*to); });
        post_call(Address{cell, peer_generation, 0}, std::move(call));
    }
};

} // namespace janus::detail
