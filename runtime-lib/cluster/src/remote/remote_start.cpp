// Starts actors on other nodes. `spawn` and supervised children both choose a node, and then ask it
// through a RemoteStart. A supervised child also gets a ChildProxy on its supervisor's node. See
// docs/internals/remote-actors.md.

#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/remote.hpp>

#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/failure.hpp"
#include "actor/pledge.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/node_directory.hpp"
#include "message/timer.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "roles/cluster_member.hpp"

namespace janus::detail {
namespace {

// -- Choosing the node

// Explains why no node is suitable.
struct NoNode {
    std::string_view error; // `unknown_node` or `no_capable_node`
    std::string reason;     // a reason and a hint, for the log
};

// Stands for the node that chooses, whose member id changes when it rejoins.
struct ThisNode {};

using ChosenNode = std::variant<ThisNode, NodeId, NoNode>;

bool is_allowed_by(NodeChoice const& choice, Member const& member, NodeId self)
{
    return member.status == Member::active &&
           (choice.kind != NodeChoice::Kind::other || member.id != self) &&
           (choice.kind != NodeChoice::Kind::named || member.name == choice.name);
}

ChosenNode choose_without_cluster(NodeChoice const& choice)
{
    constexpr char const* hint = "Start the program with --cluster, or use `node: .any`";
    if (choice.kind == NodeChoice::Kind::other) {
        return NoNode{"no_capable_node", fmt::format("there is no other node. {}", hint)};
    }
    if (choice.kind == NodeChoice::Kind::named && choice.name != "local") {
        return NoNode{"unknown_node", fmt::format("there is no node '{}'; the only node is "
                                                  "'local'. {}",
                                                  choice.name.view(), hint)};
    }
    return ThisNode{};
}

NoNode explain_no_node(MembershipView const& membership, NodeChoice const& choice,
                       ActorType const& type)
{
    std::vector<std::string_view> names;
    for (Member const& member : membership.members) {
        if (member.status == Member::active) {
            names.push_back(member.name.view());
        }
    }
    bool const is_named = choice.kind == NodeChoice::Kind::named;
    if (is_named && std::ranges::count(names, choice.name.view()) == 0) {
        return {"unknown_node",
                fmt::format("there is no node '{}'; the nodes are {}. Correct the name, or start a "
                            "node with --node {}",
                            choice.name.view(), fmt::join(names, ", "), choice.name.view())};
    }
    std::string const offers =
        type.capabilities.empty()
            ? ""
            : fmt::format(", with --offers {}", fmt::join(type.capabilities, ","));
    std::string const subject =
        is_named ? fmt::format("node '{}' cannot", choice.name.view())
                 : (choice.kind == NodeChoice::Kind::other ? "no other node can" : "no node can");
    return {"no_capable_node",
            fmt::format("{} run it. It needs a node that is not draining and whose program has "
                        "{}{}",
                        subject, type.signature, offers)};
}

// Returns a node that `choice` allows, that has the type and that offers what the type requires.
// Such nodes are used in turn, and a node that drains or whose heartbeat is overdue comes last. If
// `former` is still allowed, it is chosen again. Without `--cluster` the only node is `local`,
// which counts as offering everything. Any thread may call it.
ChosenNode choose_node(Runtime& runtime, NodeChoice const& choice, ActorType const& type,
                       NodeId former = 0)
{
    ClusterMember* const own = runtime.find<ClusterMember>();
    if (is_client(runtime)) {
        return NoNode{"not_on_client", "a client cannot start actors on nodes. Leave out `node:`, "
                                       "or ask a grain to start the actor"};
    }
    if (own == nullptr) {
        return choose_without_cluster(choice);
    }
    NodeId const self = own->member_id();
    auto const membership = own->placement().membership();
    auto const chosen = [self](NodeId node) {
        return node == self ? ChosenNode(ThisNode{}) : ChosenNode(node);
    };
    String const signature(type.signature);
    std::vector<NodeId> healthy;
    std::vector<NodeId> doubtful;
    for (Member const& member : membership->members) {
        if (!is_allowed_by(choice, member, self) || !member.program.actors.contains(signature)) {
            continue;
        }
        if (member.id == former) {
            return chosen(former);
        }
        // A draining node starts actors only for itself, because it stops them before it leaves.
        if (!member.is_draining || member.id == self) {
            bool const is_healthy = !member.is_draining &&
                                    (!member.is_starting || member.id == self) &&
                                    !own->placement().overdue.contains(member.id) &&
                                    !own->placement().chooser.reach()->lagging.contains(member.id);
            (is_healthy ? healthy : doubtful).push_back(member.id);
        }
    }
    std::vector<NodeId> const& best = healthy.empty() ? doubtful : healthy;
    if (best.empty()) {
        return explain_no_node(*membership, choice, type);
    }
    // The member id keeps the nodes of a cluster from all beginning with the same host.
    return chosen(best[(self + own->count_actor_start()) % best.size()]);
}

// -- Asking that node

// How long a start pauses after a node has refused it, or while no node is suitable. A change of
// the membership takes about this long to reach all nodes.
constexpr Duration start_retry_delay = milliseconds(100);

// RemoteStart is a cell's handle on an actor that it has asked another node to start. Destroying it
// kills that actor, unless the actor has ended or has been released. Use it in the cell's turns.
class RemoteStart {
public:
    // Sends the request. `waiter` is woken after each report. See StartActorFrame for `child`.
    RemoteStart(Cell& waiter, PeerHandle host, std::uint32_t child, ActorType const& type,
                ActorArguments arguments)
        : host_(host),
          progress_(std::make_shared<StartProgress>(
              waiter, waiter.runtime->get<ClusterMember>().peers().new_number(), child))
    {
        host_.post([progress = progress_, &type, given = std::move(arguments)](Peer& peer) {
            peer.starts().start(progress, type, given);
        });
    }
    ~RemoteStart()
    {
        if (progress_ != nullptr && !progress_->has_ended()) {
            host_.post([progress = progress_](Peer& peer) { peer.starts().abandon(*progress); });
        }
    }
    RemoteStart(RemoteStart const&) = delete;
    RemoteStart& operator=(RemoteStart const&) = delete;

    StartProgress const& progress() const noexcept { return *progress_; }
    // Returns whether the actor has started, or is known never to start.
    bool is_decided() const noexcept { return progress_->has_started || progress_->has_ended(); }
    // Returns the actor, which must have started, and leaves it running.
    Address release() { return std::exchange(progress_, nullptr)->actor; }

    // Tells a supervised child to end. A `stop` follows the messages that were sent to the child,
    // whereas a `halt` follows its start.
    void command(ChildCommandFrame::What what, ExitReason reason, Duration time_left = {}) const
    {
        bool const follows_messages = what == ChildCommandFrame::stop && progress_->has_started;
        Address const receiver = follows_messages ? progress_->actor : BulkLane::features;
        ChildCommandFrame const frame{what, progress_->number, progress_->child,
                                      shortened_for_frame(std::move(reason)), time_left};
        host_.post([receiver, frame](Peer& peer) { peer.send_frame(receiver, to_frame(frame)); });
    }

private:
    PeerHandle const host_;
    std::shared_ptr<StartProgress> progress_;
};

// Returns the peer through which this node reaches another member.
PeerHandle peer_of(Runtime& runtime, NodeId node)
{
    return runtime.get<ClusterMember>().peers().directory().of(node).handle;
}

// This is longer than the cluster needs to evict a dead node, so that the log names the real cause.
constexpr Duration spawn_timeout = seconds(10);

// Cancelling or stopping the caller cuts this wait short.
constexpr Waiter spawn_report_wait{
    .ready = nullptr, .cancellable = true, .waits_for = WaitsFor::others};

Address report_failed_spawn(Runtime& runtime, ActorType const& type, std::string_view reason)
{
    runtime.log().write(LogLevel::error,
                        fmt::format("cannot spawn {}: {}", shown_name(type.kind->name), reason));
    return {};
}

std::string_view spawn_failure_text(StartProgress::End end)
{
    switch (end) {
    case StartProgress::End::exited:
        return "did not get readable arguments; the log of one of the two nodes has the reason";
    case StartProgress::End::node_lost:
        return "was lost before it responded";
    case StartProgress::End::refused:
        return "is draining";
    case StartProgress::End::none:
        break;
    }
    return "has not responded in time";
}

// -- Supervised children

// Describes a child whose node is chosen at each start.
struct RemoteChild {
    NodeChoice node;
    ActorType const& type;
    ActorArguments arguments;
};

// The host keeps the child's mailbox for as long as this object exists.
class RemoteHome final : public ChildHome {
public:
    RemoteHome(Cell const& proxy, NodeId host)
        : ChildHome(host), peer(peer_of(*proxy.runtime, host)), child(address_of(proxy).number)
    {}
    ~RemoteHome() override
    {
        ChildCommandFrame const frame{ChildCommandFrame::discard, 0, child};
        peer.post([frame](Peer& host) { host.send_frame(BulkLane::features, to_frame(frame)); });
    }

    PeerHandle const peer;
    std::uint32_t const child;
};

constexpr NodeId no_home_node = 0;

// Records that the child has no node, so that its next start chooses freely.
void forget_home(Cell& cell)
{
    cold_state_of(cell).home = std::make_unique<ChildHome>(no_home_node);
}

// Chooses the node for the next start, and records it as the child's home.
ChosenNode choose_home(Cell& cell, RemoteChild const& child)
{
    Runtime& runtime = *cell.runtime;
    std::unique_ptr<ChildHome>& home = cold_state_of(cell).home;
    // A child without a ChildHome has run on this node, unless this is its first incarnation.
    bool const was_local =
        home == nullptr && cell.cold_state->incarnation != 0 && runtime.nodes != nullptr;
    NodeId former = home != nullptr ? home->node : no_home_node;
    if (was_local) {
        former = runtime.nodes->home_of({}); // the empty address yields this node
    }
    ChosenNode chosen = choose_node(runtime, child.node, child.type, former);
    if (NodeId const* const host = std::get_if<NodeId>(&chosen)) {
        if (home == nullptr || home->node != *host) {
            home = std::make_unique<RemoteHome>(cell, *host);
        }
    } else if (std::holds_alternative<ThisNode>(chosen)) {
        home.reset();
    } else {
        forget_home(cell);
    }
    return chosen;
}

// A ChildProxy stands for an actor on another node among the children of a supervisor. It starts
// the actor, forwards its messages, and ends when and why the actor ends. The supervisor therefore
// applies the same rules as to a local child, and references to the child survive a change of node.
class ChildProxy final : public Body {
public:
    ChildProxy(Cell& cell, RemoteChild child, ChosenNode chosen)
        : cell_(cell_of_kind(cell, *child.type.kind)), child_(std::move(child)),
          chosen_(std::move(chosen))
    {}

    std::string_view name() const noexcept override { return child_.type.kind->name; }

    // A start that a node refuses, or during which that node is lost, is not a failure of the
    // child. It is repeated, and the start timeout pauses until a node has accepted it.
    Behaviour on_start() override
    {
        while (!std::holds_alternative<ThisNode>(chosen_)) {
            set_start_timeout_paused(true);
            if (auto const* const no_node = std::get_if<NoNode>(&chosen_)) {
                report_waiting(*no_node);
            } else {
                auto const& home = static_cast<RemoteHome const&>(*cell_.cold_state->home);
                start_.emplace(cell_, home.peer, home.child, child_.type, child_.arguments);
                ConditionWait accepting(cell_, plain_wait, [this] {
                    return progress().is_accepted || start_->is_decided() || is_halting();
                });
                co_await accepting;
                set_start_timeout_paused(false);
                ConditionWait starting(cell_, plain_wait,
                                       [this] { return start_->is_decided() || is_halting(); });
                co_await starting;
                if (progress().has_started || is_halting()) {
                    co_return;
                }
                // The actor itself has failed to start, which is for its supervisor to handle.
                if (progress().end == StartProgress::End::exited) {
                    ConditionWait arriving(cell_, plain_wait, [this] { return poll_arrivals(); });
                    co_await arriving;
                    throw PropagatedExit{progress().reason};
                }
                start_.reset();
                forget_home(cell_);
            }
            // No node has started the actor, so the choice is repeated after a pause.
            Countdown const retry(cell_, start_retry_delay);
            ConditionWait pausing(cell_, plain_wait,
                                  [&] { return retry.has_ended() || is_halting(); });
            co_await pausing;
            if (is_halting() || cell_.cold_state->stop_requested) {
                throw PropagatedExit{cell_.cold_state->exit_reason};
            }
            chosen_ = choose_home(cell_, child_);
        }
        set_start_timeout_paused(false);
        // This node is chosen. The replacement destroys this coroutine during the wait.
        replace_by_local_body();
        ConditionWait replacing(cell_, plain_wait, [this] { return is_halting(); });
        co_await replacing;
    }

    Behaviour run() override
    {
        Address const actor = progress().actor;
        while (!must_stop_forwarding()) {
            spend_message(cell_);
            ConditionWait next(cell_, message_wait,
                               [this] { return must_stop_forwarding() || has_message(cell_); });
            co_await next;
            if (must_stop_forwarding()) {
                break;
            }
            forward_message(cell_, actor);
            if (!has_capacity(actor)) {
                ConditionWait pausing(cell_, plain_wait, [this, actor] {
                    return must_stop_forwarding() || capacity_or_wait(cell_, actor);
                });
                co_await pausing;
            }
        }
        // On a draining host the actor handles what it has been sent. Later messages wait here for
        // its next incarnation.
        if (!progress().has_ended() && !is_halting()) {
            bool const halts = cell_.runtime->should_inject(bugs::drains_without_mailbox);
            start_->command(halts ? ChildCommandFrame::halt : ChildCommandFrame::stop,
                            ExitReason{ExitReason::migrated{}});
            ConditionWait leaving(cell_, plain_wait,
                                  [this] { return progress().has_ended() || is_halting(); });
            co_await leaving;
        }
    }

    // The host applies --shutdown to the actor's own `on_stop`, so the proxy waits without a limit.
    Behaviour on_stop(ExitReason const&) override
    {
        if (!start_) {
            co_return;
        }
        ColdState& cold_state = *cell_.cold_state;
        disarm(cold_state.stop_limit);
        if (!progress().has_ended()) {
            // After `stop`, the proxy gets here with an empty mailbox, unless it is also halted.
            bool const is_stop = cold_state.stop_requested && !has_message(cell_);
            start_->command(is_stop ? ChildCommandFrame::stop : ChildCommandFrame::halt,
                            cold_state.exit_reason, time_until_kill());
            ConditionWait ending(cell_, plain_wait, [this] { return progress().has_ended(); });
            co_await ending;
        }
        ConditionWait arriving(cell_, plain_wait, [this] { return poll_arrivals(); });
        co_await arriving;
        adopt_exit_reason();
    }

private:
    StartProgress const& progress() const noexcept { return start_->progress(); }
    bool is_halting() const noexcept
    {
        return cell_.phase.load(std::memory_order_relaxed) == Phase::halting;
    }
    bool must_stop_forwarding() const noexcept
    {
        return progress().has_ended() || progress().is_host_draining || is_halting();
    }

    // Asks the host to confirm that the ended actor's messages have reached each watcher of this
    // proxy, and returns whether all calls have ended. Each poll asks about the monitors that were
    // added since the last. A plain actor of this node is left out, because its messages take the
    // same link as the report of the end.
    bool poll_arrivals()
    {
        constexpr Duration arrival_timeout = seconds(5); // a cut link must not prevent a restart
        if (progress().end != StartProgress::End::exited) {
            return true;
        }
        ColdState const& cold_state = *cell_.cold_state;
        PeerContext const& host =
            static_cast<RemoteHome const&>(*cold_state.home).peer.peer->context();
        for (auto const& [number, watcher] : cold_state.monitors) {
            if ((is_elsewhere(watcher) || watcher.is_grain()) &&
                asked_monitors_.insert(number).second) {
                ++*arrival_calls_;
                auto const on_end = [open = arrival_calls_, &cell = cell_](auto const&) {
                    --*open;
                    wake(cell);
                };
                ArrivalFrame const question{.receiver = host.references.name_of(watcher)};
                host.peers.call<ArrivalFrame>(host.node, question, arrival_timeout, on_end);
            }
        }
        return *arrival_calls_ == 0;
    }

    Duration time_until_kill() const
    {
        constexpr std::int64_t max_time_ms = ChildCommandFrame::max_time_left.millis();
        StopGrace const* const grace = cell_.cold_state->stop_grace.get();
        return milliseconds(
            grace != nullptr ? std::min(grace->limit - now_milliseconds(cell_), max_time_ms) : 0);
    }

    void adopt_exit_reason()
    {
        ColdState& cold_state = *cell_.cold_state;
        if (progress().end == StartProgress::End::node_lost) {
            cell_.runtime->log().write(
                LogLevel::error,
                fmt::format("crash: {}: it ran on {}, which is lost", text(),
                            cell_.runtime->nodes->describe(cold_state.home->node)));
            cold_state.exit_reason = node_lost();
            forget_home(cell_);
        } else if (progress().end == StartProgress::End::exited) {
            bool const has_left = which(progress().reason) == ExitReason::Case::migrated;
            if (!has_left || !cold_state.stop_requested) {
                cold_state.exit_reason = progress().reason;
            }
            if (has_left) {
                forget_home(cell_);
            }
        }
    }

    void set_start_timeout_paused(bool pauses)
    {
        if (std::exchange(is_timeout_paused_, pauses) != pauses) {
            post_signal_about(cell_.cold_state->supervisor,
                              pauses ? Signal::Kind::start_paused : Signal::Kind::start_resumed,
                              address_of(cell_));
        }
    }

    void report_waiting(NoNode const& no_node)
    {
        if (std::exchange(reported_error_, no_node.error) != no_node.error) {
            cell_.runtime->log().write(
                LogLevel::warning, fmt::format("{} waits for a node: {}", text(), no_node.reason));
        }
    }

    // A coroutine cannot destroy its own frame, so a signal replaces the proxy between two steps.
    void replace_by_local_body() const
    {
        post_call(
            address_of(cell_),
            make_call([child = child_, incarnation = cell_.cold_state->incarnation](Cell& cell) {
                if (cell.cold_state->incarnation == incarnation &&
                    cell.phase.load(std::memory_order_relaxed) == Phase::starting) {
                    destroy_now(cell);
                    construct_by_type(cell, child.type, child.arguments);
                }
            }));
    }

    std::string text() const
    {
        return fmt::format("{} <{}>", shown_name(name()), address_of(cell_).number);
    }

    Cell& cell_;
    RemoteChild const child_;
    ChosenNode chosen_;
    std::optional<RemoteStart> start_;       // empty until a node has been asked
    std::string_view reported_error_;        // the cause of waiting that was logged last
    std::set<std::uint64_t> asked_monitors_; // the monitors about whose watchers the host was asked
    std::shared_ptr<std::atomic<int>> const arrival_calls_ = std::make_shared<std::atomic<int>>(0);
    bool is_timeout_paused_ = false;
};

// Returns the child's own body if this node is chosen, and otherwise a proxy. Throws if the child
// can never have a node. Call it in the child's turn.
Body* make_remote_child(Cell& cell, RemoteChild const& child)
{
    ChosenNode chosen = choose_home(cell, child);
    if (std::holds_alternative<ThisNode>(chosen)) {
        return child.type.make(cell, child.arguments.get());
    }
    if (cell.runtime->find<ClusterMember>() == nullptr) { // no other node can ever join
        NoNode const& no_node = std::get<NoNode>(chosen);
        cell.runtime->log().write(
            LogLevel::error,
            fmt::format("cannot start {}: {}", shown_name(child.type.kind->name), no_node.reason));
        throw PropagatedExit{ExitReason{ExitReason::error{String(no_node.error)}}};
    }
    return new ChildProxy(cell, child, std::move(chosen));
}

// The factory behind `child Worker, node: …`, and behind the members of such a pool.
class RemoteFactory final : public Factory {
public:
    explicit RemoteFactory(RemoteChild child) : child_(std::move(child)) {}

    Body* make(Cell& cell) const override { return make_remote_child(cell, child_); }
    std::string_view name() const noexcept override { return child_.type.kind->name; }
    Protocols protocols() const override { return protocols_of(*child_.type.kind); }
    bool shares_variables() const noexcept override { return child_.type.kind->shares_variables; }

    // A member that comes from `start_child` has no encodable arguments, and so stays on this node.
    std::shared_ptr<Factory const> for_member(std::shared_ptr<Factory const> member) const override
    {
        auto const* const remote = dynamic_cast<RemoteFactory const*>(member.get());
        return remote != nullptr
                   ? make_remote_factory(child_.node, remote->child_.type, remote->child_.arguments)
                   : member;
    }

private:
    RemoteChild const child_;
};

} // namespace

// -- The functions of <janus/remote.hpp>

// Implements `spawn Worker(…), node: …`, which yields a direct reference to the new actor. Only a
// refused request is repeated, because after any other failure the actor may have run.
Task<Address> spawn_remote(NodeChoice node, ActorType const& type, ActorArguments arguments)
{
    require(Pledge::actor_spawn);
    Cell& cell = current_cell();
    Runtime& runtime = *cell.runtime;
    Countdown const timeout(cell, spawn_timeout);
    for (;;) {
        ChosenNode const chosen = choose_node(runtime, node, type);
        if (std::holds_alternative<ThisNode>(chosen)) {
            co_return spawn_by_type(runtime, type, std::move(arguments));
        }
        if (auto const* const no_node = std::get_if<NoNode>(&chosen)) {
            co_return report_failed_spawn(runtime, type, no_node->reason);
        }
        NodeId const host = std::get<NodeId>(chosen);
        RemoteStart start(cell, peer_of(runtime, host), /*child=*/0, type, arguments);
        ConditionWait reporting(cell, spawn_report_wait,
                                [&] { return start.is_decided() || timeout.has_ended(); });
        co_await reporting;
        StartProgress::End const end = start.progress().end;
        if (start.progress().has_started) {
            co_return start.release();
        }
        if (end == StartProgress::End::none && !timeout.has_ended()) {
            throw Cancelled();
        }
        if (end != StartProgress::End::refused || timeout.has_ended()) {
            co_return report_failed_spawn(
                runtime, type,
                fmt::format("{} {}", runtime.nodes->describe(host), spawn_failure_text(end)));
        }
        auto pausing = sleep(start_retry_delay);
        co_await pausing;
    }
}

std::shared_ptr<Factory const> make_remote_factory(NodeChoice node, ActorType const& type,
                                                   ActorArguments arguments)
{
    return std::make_shared<RemoteFactory>(
        RemoteChild{std::move(node), type, std::move(arguments)});
}

} // namespace janus::detail
