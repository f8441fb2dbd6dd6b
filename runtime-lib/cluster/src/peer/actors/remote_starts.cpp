#include "peer/actors/remote_starts.hpp"

#include <utility>

#include <fmt/format.h>

#include "peer/peer.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

namespace {

void end_start(StartProgress& progress, StartProgress::End end, ExitReason reason = {})
{
    progress.reason = std::move(reason);
    progress.end = end;
    wake(progress.waiter);
}

} // namespace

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

} // namespace janus::detail
