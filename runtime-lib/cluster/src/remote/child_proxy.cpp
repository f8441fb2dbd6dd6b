// A ChildProxy stands for an actor on another node among the children of a supervisor. It starts
// the actor, forwards its messages, and ends when and why the actor ends. The supervisor therefore
// applies the same rules as to a local child, and references to the child survive a change of node.

#include <atomic>
#include <memory>
#include <optional>
#include <set>

#include <fmt/format.h>

#include <janus/remote.hpp>

#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/failure.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/timer.hpp"
#include "peer/cluster_bugs.hpp"
#include "remote/remote_start.hpp"

namespace janus::detail {

namespace {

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

void forget_home(Cell& cell)
{
    cold_state_of(cell).home = std::make_unique<ChildHome>(0);
}

// Chooses the node for the next start, and records it as the child's home.
ChosenNode choose_home(Cell& cell, RemoteChild const& child)
{
    Runtime& runtime = *cell.runtime;
    std::unique_ptr<ChildHome>& home = cold_state_of(cell).home;
    bool const was_local =
        home == nullptr && cell.cold_state->incarnation != 0 && runtime.nodes != nullptr;
    NodeId const former = home != nullptr ? home->node : was_local ? runtime.nodes->home_of({}) : 0;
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
            pause_start_timeout(true);
            if (auto const* const no_node = std::get_if<NoNode>(&chosen_)) {
                report_waiting(*no_node);
            } else {
                auto const& home = static_cast<RemoteHome const&>(*cell_.cold_state->home);
                start_.emplace(cell_, home.peer, home.child, child_.type, child_.arguments);
                ConditionWait accepting(cell_, plain_wait, [this] {
                    return progress().is_accepted || start_->is_decided() || is_halting();
                });
                co_await accepting;
                pause_start_timeout(false);
                ConditionWait starting(cell_, plain_wait,
                                       [this] { return start_->is_decided() || is_halting(); });
                co_await starting;
                if (progress().has_started || is_halting()) {
                    co_return;
                }
                if (progress().end == StartProgress::End::exited) {
                    ConditionWait arriving(cell_, plain_wait, [this] { return have_arrived(); });
                    co_await arriving;
                    throw PropagatedExit{progress().reason};
                }
                start_.reset();
                forget_home(cell_);
            }
            Countdown const retry(cell_, start_retry_delay);
            ConditionWait pausing(cell_, plain_wait,
                                  [&] { return retry.has_ended() || is_halting(); });
            co_await pausing;
            if (is_halting() || cell_.cold_state->stop_requested) {
                throw PropagatedExit{cell_.cold_state->exit_reason};
            }
            chosen_ = choose_home(cell_, child_);
        }
        pause_start_timeout(false);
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
        ConditionWait arriving(cell_, plain_wait, [this] { return have_arrived(); });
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

    // Returns whether the messages of the ended actor have reached those who monitor this proxy,
    // and asks the host about each new one. A plain actor of this node needs no question, because
    // its messages take the same link as the report of the end.
    bool have_arrived()
    {
        constexpr Duration arrival_timeout = seconds(5); // a cut link must not prevent a restart
        if (progress().end != StartProgress::End::exited) {
            return true;
        }
        ColdState const& cold_state = *cell_.cold_state;
        PeerContext const& host =
            static_cast<RemoteHome const&>(*cold_state.home).peer.peer->context();
        for (auto const& [number, watcher] : cold_state.monitors) {
            if ((is_elsewhere(watcher) || watcher.is_grain()) && followed_.insert(number).second) {
                ++*open_questions_;
                auto const on_end = [open = open_questions_, &cell = cell_](auto const&) {
                    --*open;
                    wake(cell);
                };
                ArrivalFrame const question{.receiver = host.references.name_of(watcher)};
                host.peers.call<ArrivalFrame>(host.node, question, arrival_timeout, on_end);
            }
        }
        return *open_questions_ == 0;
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

    void pause_start_timeout(bool pauses)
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
    std::optional<RemoteStart> start_; // empty until a node has been asked
    std::string_view reported_error_;  // the cause of waiting that was logged last
    std::set<std::uint64_t> followed_; // the monitors about whose watchers the host was asked
    std::shared_ptr<std::atomic<int>> const open_questions_ = std::make_shared<std::atomic<int>>(0);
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

std::shared_ptr<Factory const> make_remote_factory(NodeChoice node, ActorType const& type,
                                                   ActorArguments arguments)
{
    return std::make_shared<RemoteFactory>(
        RemoteChild{std::move(node), type, std::move(arguments)});
}

} // namespace janus::detail
