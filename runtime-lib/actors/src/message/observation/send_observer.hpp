#pragma once
// A SendObserver in a slot of the runtime learns who sends what, so that a rehearsal can compare
// what two versions of a workflow do, and the simulator can crash a handler between two sends. A
// real run has none. Messages reach the observer only while the node is tracing, because the fast
// path of a send thus needs no further check.

#include <string>
#include <string_view>

#include <janus/detail/message/address.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

class SendObserver {
public:
    /// Called in the sender's turn for each `send` and `ask`. If it returns true, the observer has
    /// taken the envelope, and the message is not delivered.
    virtual bool try_intercept(Cell& sender, Address to, Envelope& message) noexcept = 0;
    /// Called before a request to another server. Only `title` may be shown, because `content` may
    /// hold secrets.
    virtual void on_request(Cell& sender, std::string const& title, std::string_view content) = 0;

    /// Returns the observer of the running turn, or null.
    static SendObserver* of_this_turn() noexcept
    {
        Current const& turn = current();
        return turn.spans != nullptr && turn.cell != nullptr
                   ? turn.cell->runtime->find<SendObserver>()
                   : nullptr;
    }

protected:
    ~SendObserver() = default;
};

} // namespace janus::detail
