#pragma once
// Body: one incarnation of an actor: its object, mailbox end and hooks, behind one interface for
// the turn that runs it. A restart replaces the body and keeps the cell.

#include <string_view>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/error.hpp>
#include <janus/values/exit_reason.hpp>
#include <janus/values/pid.hpp>

namespace janus::detail {

class Body : public Pooled {
public:
    virtual ~Body() = default;

    // The stored name, from actor_traits.
    virtual std::string_view name() const noexcept = 0;
    virtual Behaviour run() = 0;
    // Hooks: an empty behaviour when there is nothing (more) to run.
    virtual Behaviour on_start() { return {}; }
    virtual Behaviour on_stop(ExitReason const&) { return {}; }
    virtual Behaviour on_down(Pid, ExitReason const&) { return {}; }
    virtual void on_crash(Error const&) {}
    // One more run, for the message that is first in the queue, and its end.
    virtual Behaviour run_interleaved() { return {}; }
    virtual void end_interleaved() noexcept {}
    // Handles signals itself instead of running a coroutine (supervisors).
    virtual bool handles_signals() const noexcept { return false; }
};

} // namespace janus::detail
