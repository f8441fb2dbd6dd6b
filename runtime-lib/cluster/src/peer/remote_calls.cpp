#include "peer/remote_calls.hpp"

#include <algorithm>
#include <utility>

#include "peer/cluster_bugs.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

RemoteCalls::RemoteCalls(PeerContext const& context, SendQueue& queue)
    : context_(context), queue_(queue), incoming_(context.peers.totals().pending_replies),
      scan_(context.cell)
{}

void RemoteCalls::add(std::vector<RemoteCall> calls)
{
    for (RemoteCall& call : calls) {
        std::uint64_t const number = call.number();
        LockGuard const guard(lock_);
        outgoing_.emplace_hint(outgoing_.end(), number, Outgoing{std::move(call)});
        is_awaited_ = true;
    }
}

RemoteCalls::OutgoingCalls::node_type RemoteCalls::take(std::uint64_t call)
{
    LockGuard const guard(lock_);
    return outgoing_.extract(call);
}

SharedRequest RemoteCalls::find_open(std::uint64_t call) const
{
    LockGuard const guard(lock_);
    auto const found = outgoing_.find(call);
    return found != outgoing_.end() ? share(*found->second.call.slot()) : SharedRequest();
}

std::vector<std::uint64_t> RemoteCalls::find_calls(std::vector<SharedRequest> const& slots) const
{
    std::vector<std::uint64_t> numbers;
    LockGuard const guard(lock_);
    for (auto const& [number, outgoing] : outgoing_) {
        if (std::ranges::count(slots, outgoing.call.slot(), &SharedRequest::get) != 0) {
            numbers.push_back(number);
        }
    }
    return numbers;
}

void RemoteCalls::on_reply(ReplyFrame const& frame)
{
    auto const found = take(frame.call);
    if (found.empty()) {
        context_.reject(Rejected::reply, "a reply to a call that is not pending");
    } else if (!found.mapped().call.reply(frame.content.view(), context_.references)) {
        context_.reject(Rejected::message, "a reply that cannot be read");
    }
}

void RemoteCalls::schedule_scan()
{
    if (!outgoing_.empty()) {
        scan_.start(scan_delay(outgoing_.size()));
    }
}

void RemoteCalls::cancel_abandoned()
{
    if (!scan_.take_fired()) {
        return;
    }
    for (auto& [number, outgoing] : outgoing_) {
        if (!outgoing.is_cancelled && outgoing.call.is_abandoned()) {
            outgoing.is_cancelled = true;
            queue_.send(CancelFrame{number});
        }
    }
}

void RemoteCalls::send_reply(std::uint64_t call, EncodedReply reply)
{
    is_awaited_ = true;
    add(std::move(reply.calls));
    incoming_.close(call);
    ReplyFrame const frame{call, Bytes(reply.bytes)};
    queue_.send_reply(to_frame(frame));
    if (context_.runtime.should_inject(bugs::replies_twice)) {
        queue_.send(frame);
    }
}

void RemoteCalls::release_acked_replies()
{
    incoming_.release_acked(queue_.end(),
                            [this](SendPosition position) { return queue_.is_acked(position); });
}

// The peer is notified when a request is abandoned, but not when a `Reply` that was forwarded
// inside another message is. Only the regular scan finds those.
void RemoteCalls::check_deadlines()
{
    schedule_scan();
    withdrawals_.sweep();
    incoming_.expire(milliseconds(context_.runtime.elapsed_milliseconds()));
}

void RemoteCalls::on_node_lost()
{
    scan_.stop();
    incoming_.clear();
    frames_.fail_all();
    withdrawals_.on_node_lost();
    while (!outgoing_.empty()) {
        take(outgoing_.begin()->first).mapped().call.release(AskError{AskError::NodeLost{}});
    }
}

} // namespace janus::detail
