#pragma once
// How the grains of a node are deactivated when the program ends. An `on_deactivate` hook may use
// other grains, which are then activated once more, so this happens in rounds.

#include <span>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class GrainHost;

/// Makes the grains with `Persist::interval` commit after each message from now on, and waits up to
/// `timeout` for their present messages. Call it before the actors stop, because a handler that
/// crashes without them would lose the changes of all earlier messages.
void save_lazy_grains(GrainHost& host, Duration timeout);

/// Deactivates grains in rounds until none is active, `--shutdown` has passed, or the hooks seem
/// to activate each other in a circle. Grains can still be activated afterwards. The calling thread
/// blocks and must not be a worker. Only a simulation passes the hosts of several nodes.
///
/// While grains wait for the store, `--shutdown` does not pass. Every wait ends at `give_up_at`,
/// which is a time since the runtime started.
void deactivate_grains(std::span<GrainHost* const> hosts, Duration give_up_at);

/// Refuses all further activations, and deactivates the grains that are still active.
void close_grains(GrainHost& host);

/// Fails the writes that the store has not accepted, and logs what is lost because the store was
/// away. Returns whether anything is. Call it after the workers have stopped and the host is
/// closed.
bool abandon_unstored_work(GrainHost& host);

} // namespace janus::detail
