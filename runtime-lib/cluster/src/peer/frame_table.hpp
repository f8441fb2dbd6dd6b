#pragma once
// FrameTable maps each kind of frame to the function that handles it. A feature that needs its own
// frames adds a FrameKind, registers a handler here, and sends with `Peers::send`. All peers of a
// node share one table, so register the handlers before the node starts to listen.

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "peer/frames.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

class Peer;

class FrameTable {
public:
    /// Registers `handler(Peer&, F)` for the frames of type `F`. It runs in the turn of the peer
    /// that has received the frame, so handlers for different nodes may run at the same time.
    template <class F, class Handler> void add(Handler handler)
    {
        static_assert(is_counted(F::kind), "the link itself handles frames that are not counted");
        auto const index = static_cast<std::size_t>(F::kind);
        handlers_.resize(std::max(handlers_.size(), index + 1));
        JANUS_ASSERT(handlers_[index] == nullptr);
        handlers_[index] = [handler = std::move(handler)](Peer& peer, Frame const& frame) {
            Option<F> decoded = frame.as<F>();
            if (decoded.is_none()) {
                return false;
            }
            handler(peer, *std::move(decoded));
            return true;
        };
    }

    /// Decodes the frame and calls its handler. Returns false if the frame is damaged. A frame of
    /// an unknown kind is skipped, because it comes from a newer version.
    bool dispatch(Peer& peer, Frame const& frame) const
    {
        auto const index = static_cast<std::size_t>(frame.kind);
        return index >= handlers_.size() || !handlers_[index] || handlers_[index](peer, frame);
    }

private:
    std::vector<std::function<bool(Peer&, Frame const&)>> handlers_; // by kind
};

} // namespace janus::detail
