// RemoteStarts sends the frames of actor_frames.hpp and waits for reports. HostedActors, on the
// other node, carries the frames out and sends those reports.

#include "peer/actors/remote_starts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

void end_start(StartProgress& progress, StartProgress::End end, ExitReason reason = {})
{
    progress.reason = std::move(reason);
    progress.end = end;
    wake(progress.waiter);
}

void post_halt(Address child, ExitReason reason, std::int64_t due_ms)
{
    auto signal = std::make_unique<Signal>(Signal::Kind::halt);
    signal->reason = std::move(reason);
    signal->due = due_ms;
    post_signal(child, std::move(signal));
}

// The phase is checked in the child's own turn, because a stop request in the mailbox of a child
// that has just crashed would stop its next incarnation.
void stop_unless_down(Address child, ExitReason const& reason)
{
    post_call(child, make_call([reason](Cell& cell) {
                  if (cell.phase.load(std::memory_order_relaxed) != Phase::down) {
                      post_stop(address_of(cell), reason);
                  }
              }));
}

} // namespace

// -- starts on the other node

void RemoteStarts::start(std::shared_ptr<StartProgress> progress, ActorType const& type,
                         ActorArguments const& arguments)
{
    if (!context_.handle.peer->is_member()) {
        return end_start(*progress, StartProgress::End::refused);
    }
    EncodedArguments encoded = encode_arguments(type, arguments, context_.references);
    if (!encoded.reason.empty()) {
        context_.runtime.log().write(LogLevel::error,
                                     fmt::format("the arguments of {} cannot leave this node: {}",
                                                 shown_name(type.kind->name), encoded.reason));
        return end_start(*progress, StartProgress::End::exited, bad_arguments());
    }
    for (RemoteCall const& call : encoded.calls) {
        unconfirmed_calls_[progress->number].push_back(call.number());
    }
    calls_.add(std::move(encoded.calls));
    queue_.send_to(BulkLane::features,
                   to_frame(StartActorFrame{progress->number, progress->child,
                                            String(type.signature), Bytes(encoded.bytes)}));
    std::uint64_t const number = progress->number;
    open_.emplace(number, std::move(progress));
}

// An abandoned `spawn` that has not been reported yet is killed when its report arrives.
void RemoteStarts::abandon(StartProgress const& progress)
{
    bool const was_open = open_.erase(progress.number) != 0;
    if (progress.child == 0 && progress.has_started) {
        request_kill(progress.actor);
    } else if (progress.child != 0 && was_open) {
        queue_.send_to(
            BulkLane::features,
            to_frame(ChildCommandFrame{ChildCommandFrame::kill, progress.number, progress.child}));
    }
}

void RemoteStarts::on_report(ActorReportFrame const& frame)
{
    auto const calls = unconfirmed_calls_.extract(frame.start);
    if (!calls.empty() && frame.what == ActorReportFrame::refused) {
        for (std::uint64_t const call : calls.mapped()) {
            calls_.withdraw(call);
        }
    }
    auto const found = open_.find(frame.start);
    if (found == open_.end()) {
        if (frame.what == ActorReportFrame::spawned) {
            request_kill(context_.import_remote(frame.actor));
        }
        return;
    }
    std::shared_ptr<StartProgress> const progress = found->second;
    switch (frame.what) {
    case ActorReportFrame::spawned:
        open_.erase(found);
        [[fallthrough]];
    case ActorReportFrame::started:
        if (!progress->has_started) {
            progress->actor = context_.import_remote(frame.actor);
            progress->has_started = true;
        }
        return wake(progress->waiter);
    case ActorReportFrame::accepted:
        progress->is_accepted = true;
        return wake(progress->waiter);
    case ActorReportFrame::draining:
        progress->is_host_draining = true;
        return wake(progress->waiter);
    case ActorReportFrame::exited:
        open_.erase(found);
        return end_start(*progress, StartProgress::End::exited, frame.reason);
    case ActorReportFrame::refused:
        open_.erase(found);
        return end_start(*progress, StartProgress::End::refused);
    default:
        return; // the report comes from a newer version
    }
}

void RemoteStarts::on_node_lost()
{
    unconfirmed_calls_.clear();
    for (auto const& [number, progress] : std::exchange(open_, {})) {
        end_start(*progress, StartProgress::End::node_lost);
    }
}

// -- actors that run here for the other node

void construct_by_type(Cell& cell, ActorType const& type, ActorArguments const& arguments)
{
    try {
        cell.body = type.make(cell, arguments.get());
    } catch (...) {
        cold_state_of(cell).construction_failure = std::current_exception();
    }
}

Address spawn_by_type(Runtime& runtime, ActorType const& type, ActorArguments arguments)
{
    Cell& cell = cell_of_kind(open_cell(runtime), *type.kind);
    Address const actor = address_of(cell);
    post_call(actor, make_call([&type, given = std::move(arguments)](Cell& own) {
                  construct_by_type(own, type, given);
              }));
    runtime.ready(cell);
    return actor;
}

// The level of a mailbox may lag, but only by reporting messages that have already been handled.
bool HostedActors::Child::has_work() const noexcept
{
    return !starts.empty() || address.cell->backlog.load() != 0 ||
           newest(address.cell->inbox.load()) != nullptr;
}

bool HostedActors::is_draining() const noexcept
{
    return context_.peers.is_draining() || context_.runtime.is_stopping();
}

// A draining node still restarts a child that has messages waiting here, so that none is lost.
bool HostedActors::must_refuse(StartActorFrame const& frame, ActorType const& type) const
{
    auto const known = children_.find(frame.child);
    if (known == children_.end()) {
        return is_draining();
    }
    bool const has_other_type = known->second.address.cell->kind.load() != type.kind;
    return has_other_type || (is_draining() && !known->second.has_work());
}

void HostedActors::on_start(StartActorFrame const& frame)
{
    ActorType const* const type = find_actor_type(frame.signature.view(), context_.runtime.types);
    if (type == nullptr || must_refuse(frame, *type)) {
        // The calls among the arguments stay open, because the start is repeated on another node.
        return report({ActorReportFrame::refused, frame.start});
    }
    DecodedArguments decoded = decode_arguments(*type, frame.arguments.view(), context_.references);
    if (decoded.arguments == nullptr) {
        context_.reject(Rejected::message, fmt::format("arguments for {} that cannot be read: {}",
                                                       type->signature, decoded.reason));
        return report({ActorReportFrame::exited, frame.start, {}, bad_arguments()});
    }
    if (frame.child != 0) {
        return start_child(frame, *type, std::move(decoded.arguments));
    }
    Address const actor = spawn_by_type(context_.runtime, *type, std::move(decoded.arguments));
    report({ActorReportFrame::spawned, frame.start, context_.references.export_actor(actor)});
}

void HostedActors::start_child(StartActorFrame const& frame, ActorType const& type,
                               ActorArguments arguments)
{
    Child& child = children_[frame.child];
    if (child.address.cell == nullptr) {
        // The number in the supervisor's address tells `on_child_signal` which child is meant.
        Address const supervisor{&context_.cell, peer_generation, frame.child};
        child.address =
            address_of(cell_of_kind(open_down_cell(context_.runtime, supervisor), *type.kind));
    }
    if (!child.starts.empty()) {
        request_kill(child.address); // a cell must be down before it starts again
    }
    child.starts.push_back(frame.start);
    set_delays_drain(true);
    report({ActorReportFrame::accepted, frame.start});
    post_call(child.address, make_call([&type, given = std::move(arguments)](Cell& cell) {
                  reopen(cell);
                  construct_by_type(cell, type, given);
              }));
    if (is_draining()) {
        report({ActorReportFrame::draining, frame.start});
    }
}

void HostedActors::on_command(ChildCommandFrame const& frame)
{
    auto const found = children_.find(frame.child);
    if (found == children_.end()) {
        return;
    }
    Child const& child = found->second;
    if (frame.what == ChildCommandFrame::discard) {
        discard(child);
        children_.erase(found);
        return set_delays_drain(delays_drain_ && !children_.empty());
    }
    if (child.starts.empty() || child.starts.back() != frame.start) {
        return; // the incarnation has ended already
    }
    if (frame.what == ChildCommandFrame::stop) {
        stop_unless_down(child.address, frame.reason);
    } else if (frame.what == ChildCommandFrame::halt) {
        Duration const time_left =
            std::clamp(frame.time_left, Duration(), ChildCommandFrame::max_time_left);
        post_halt(child.address, frame.reason,
                  context_.runtime.elapsed_milliseconds() + time_left.millis());
    } else if (frame.what == ChildCommandFrame::kill) {
        request_kill(child.address);
    }
}

// Each start ends with exactly one `exited`, so a signal always concerns the oldest open start.
void HostedActors::on_child_signal(Signal const& signal)
{
    auto const found = children_.find(signal.to.number);
    if (found == children_.end() || found->second.address != signal.from) {
        return; // the child has been discarded
    }
    std::deque<std::uint64_t>& starts = found->second.starts;
    JANUS_ASSERT(!starts.empty());
    if (signal.kind == Signal::Kind::started) {
        report(
            {ActorReportFrame::started, starts.front(), context_.references.name_of(signal.from)});
    } else {
        report({ActorReportFrame::exited, starts.front(), {}, shortened_for_frame(signal.reason)});
        starts.pop_front();
        found->second.has_crashed = signal.reason.is_abnormal();
    }
}

void HostedActors::report_draining()
{
    for (auto const& [number, child] : children_) {
        if (!child.starts.empty()) {
            report({ActorReportFrame::draining, child.starts.back()});
        }
    }
    update_drain();
}

void HostedActors::on_node_lost()
{
    for (auto const& [number, child] : std::exchange(children_, {})) {
        if (!context_.runtime.should_inject(bugs::keeps_orphaned_child)) {
            discard(child);
        }
    }
    set_delays_drain(false);
}

// A child that was stopped and has no messages does not delay the drain, because its restart may be
// waiting for a sibling that has no node.
void HostedActors::update_drain()
{
    if (is_draining()) {
        set_delays_drain(std::ranges::any_of(children_, [](auto const& entry) {
            return entry.second.has_work() || entry.second.has_crashed;
        }));
    }
}

void HostedActors::discard(Child const& child) const
{
    request_kill(child.address);
    post_signal_about(child.address, Signal::Kind::discard, child.address, 0,
                      ExitReason{ExitReason::shutdown{}});
}

void HostedActors::report(ActorReportFrame const& frame)
{
    if (frame.what == ActorReportFrame::exited) {
        queue_.send_after_all(BulkLane::features, to_frame(frame));
    } else {
        queue_.send_to(BulkLane::features, to_frame(frame));
    }
}

void HostedActors::set_delays_drain(bool delays)
{
    if (std::exchange(delays_drain_, delays) != delays) {
        context_.peers.totals().peers_with_children += delays ? 1 : -1;
    }
}

} // namespace janus::detail
