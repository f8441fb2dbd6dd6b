#pragma once
// A Body is one incarnation of an actor: its object, its Mailbox and its hooks, behind the
// interface that the turn uses. A restart replaces the body and keeps the cell.

#include <string_view>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/error.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>

namespace janus::detail {

class SignalBody;

class Body : public Pooled {
public:
    virtual ~Body() = default;

    // Returns the name from actor_traits.
    virtual std::string_view name() const noexcept = 0;
    // Returns the actor's own coroutine, which receives its messages.
    virtual Behaviour run() = 0;
    // Each hook returns an empty behaviour if it is absent or has already run to completion.
    virtual Behaviour on_start() { return {}; }
    virtual Behaviour on_stop(ExitReason const&) { return {}; }
    virtual Behaviour on_down(Pid, ExitReason const&) { return {}; }
    virtual void on_crash(Error const&) {}
    // These start and end a second run of the behaviour, which handles the first queued message
    // while another message is still being handled.
    virtual Behaviour run_interleaved() { return {}; }
    virtual void end_interleaved() noexcept {}
    // Returns this body if it handles signals itself and runs no coroutine, as a supervisor does.
    virtual SignalBody* as_signal_body() noexcept { return nullptr; }
};

} // namespace janus::detail
