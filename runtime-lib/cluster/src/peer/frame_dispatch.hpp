#pragma once
// How a feature, such as sessions or groups, receives its own frames (FrameTable), and the replies
// to those that it has sent (FrameCalls).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include <janus/result.hpp>

#include "message/timer.hpp"
#include "peer/frames.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

class Peer;

/// FrameTable maps each kind of frame to the function that handles it. A feature that needs its own
/// frames adds a FrameKind, registers a handler here, and sends with `Peers::send`. All peers of a
/// node share one table, so register the handlers before the node starts to listen.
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

/// FrameCalls matches the reply frames of a feature to its requests, and ends the requests that get
/// no reply. Each peer has one, behind `Peers::call`. Use it only in the turn of its cell.
class FrameCalls {
public:
    explicit FrameCalls(Cell& cell) : cell_(cell) {}

    /// Opens a call with an unused number. `done(Result<F>)` is called once, and may open others.
    template <class F, class Done> void open(std::uint64_t number, Duration timeout, Done done)
    {
        insert(number, F::kind, timeout, [done = std::move(done)](Ending ending) mutable {
            void* const* const frame = std::get_if<void*>(&ending);
            done(frame != nullptr ? Result<F>(std::move(*static_cast<F*>(*frame)))
                                  : Result<F>(std::get<AskError>(ending)));
        });
    }
    /// Ends the call that `reply.call_number()` names. A reply that is late, or of another kind
    /// than the call expects, is ignored.
    template <class F> void on_reply(F reply)
    {
        auto const found = open_.find(reply.call_number());
        if (found != open_.end() && found->second.reply_kind == F::kind) {
            end(found->first, static_cast<void*>(&reply));
        }
    }
    /// Ends all open calls with `NodeLost`.
    void fail_all();

    /// Returns whether `expire` is due. The cell is woken when that becomes true.
    bool has_work() const noexcept { return next_expiry_ && next_expiry_->has_ended(); }
    /// Ends the overdue calls with `Timeout`.
    void expire();

private:
    using Ending = std::variant<void*, AskError>; // the pointer leads to a frame of `reply_kind`

    struct OpenCall {
        FrameKind reply_kind;
        Duration deadline;
        std::function<void(Ending)> done;
    };

    void insert(std::uint64_t number, FrameKind reply_kind, Duration timeout,
                std::function<void(Ending)> done);
    void end(std::uint64_t number, Ending ending);
    void set_timer() { next_expiry_.emplace(cell_, deadlines_.begin()->first - now()); }
    Duration now() const;

    Cell& cell_;
    std::map<std::uint64_t, OpenCall> open_;                 // by number
    std::set<std::pair<Duration, std::uint64_t>> deadlines_; // with the numbers of their calls
    std::optional<Countdown> next_expiry_;
};

} // namespace janus::detail
