#pragma once
// FrameCalls matches the reply frames of a feature to its requests, and ends the requests that get
// no reply. Each peer has one, behind `Peers::call`. Use it only in the turn of its cell.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include <janus/result.hpp>

#include "message/countdown.hpp"
#include "peer/frames.hpp"

namespace janus::detail {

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
    void set_timer();
    Duration now() const;

    Cell& cell_;
    std::map<std::uint64_t, OpenCall> open_;                 // by number
    std::set<std::pair<Duration, std::uint64_t>> deadlines_; // with the numbers of their calls
    std::optional<Countdown> next_expiry_;
};

} // namespace janus::detail
