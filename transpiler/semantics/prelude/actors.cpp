#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares monitors, links, names, supervisors, and the functions of `cluster`, `sim` and `grain`.
std::string_view prelude_actors()
{
    return R"JANUS(
@cpp("janus::GroupEvent")
message ClusterGroupEvent { Presence { joined: [String], left: [String], present: [String] }, Gap }

@cpp("janus::Group")
struct ClusterGroup[M] {
    @waits func join[A](self, member: ActorRef[A], key: String = "",
                        presence: bool = false) -> void ! AskError
    func leave[A](self, member: ActorRef[A])
    func publish(self, message: M)
    @waits func members(self) -> [String] ! AskError
    @waits func count(self) -> i64 ! AskError
    @property func name(self) -> String
}

extern func monitor[M](actor: ActorRef[M]) = "janus::monitor"
extern func monitor[M](actor: ActorRef[M],
                       handler: async fn(Pid, ExitReason) -> void) = "janus::monitor"
extern func trap_exits(on: bool = true) = "janus::trap_exits"
extern func demonitor[M](actor: ActorRef[M]) = "janus::demonitor"
@optional extern func register[M](name: String,
                                  actor: ActorRef[M]) -> void ! Error = "janus::register_name"
extern func unregister(name: String) = "janus::unregister_name"
extern func cluster.nodes() -> [String] = "janus::cluster::nodes"
extern func cluster.watch(actor: ActorRef[ClusterEvent]) = "janus::cluster::watch"
extern func cluster.here() -> String = "janus::cluster::here"
@waits extern func cluster.node_of[M](actor: ActorRef[M]) -> ?String = "janus::cluster::node_of"
@optional @waits extern func cluster.migrate[M](grain: ActorRef[M],
    node: String) -> void ! Error = "janus::cluster::migrate"
extern func cluster.group[M](name: String) -> ClusterGroup[M] = "janus::cluster::group<>"
extern func cluster.tree() -> String = "janus::cluster::tree"
extern func cluster.sweep(now: Timestamp) = "janus::cluster::sweep"
extern func cluster.sweep(now_ms: i64) = "janus::cluster::sweep"
extern func sim.is_running() -> bool = "janus::sim_is_running"
@waits extern func sim.on[T](node: String, action: async fn() -> !T) -> !T = "janus::sim_on"
@waits extern func sim.kill(node: String) = "janus::sim_kill"
@waits extern func sim.drain(node: String) = "janus::sim_drain"
@waits extern func sim.partition(nodes: [String], from_store: bool = false) = "janus::sim_partition"
@waits extern func sim.heal() = "janus::sim_heal"
@optional @waits extern func sim.add_node(offers: [String] = []) -> String = "janus::sim_add_node"
extern func cancel(timer: Timer) = "janus::cancel"
extern func link[M](actor: ActorRef[M]) = "janus::link"
extern func unlink[M](actor: ActorRef[M]) = "janus::unlink"
extern func AskError.maybe_executed() -> bool = "maybe_executed"
extern func Supervisor.children() -> [String] = "children"
extern func Supervisor.status() -> [ChildStatus] = "status"
@waits extern func Supervisor.stop() = "stop"
@waits extern func Supervisor.stop_child(id: String) = "stop_child"
extern func lookup.key(space: String, name: String) -> String = "janus::key_in_namespace"
@waits extern func stored.all[K](stored_as: String, prefix: String = "", after: ?K = null,
                                 limit: i64 = 1000) -> [K] ! AskError = "janus::grain_keys<>"
@waits extern func tuples.all[K](stored_as: String, prefix: String = "", after: ?K = null,
                                 limit: i64 = 1000) -> [K] ! AskError = "janus::grain_key_tuples<>"
extern func post_id() -> ?String = "janus::post_id"
extern func grain.save() = "janus::grain_save"
extern func grain.reload() = "janus::grain_reload"
extern func grain.erase() = "janus::grain_erase"
extern func grain.stored_at() -> ?Timestamp = "janus::grain_stored_at"
)JANUS";
}

} // namespace janus::semantics
