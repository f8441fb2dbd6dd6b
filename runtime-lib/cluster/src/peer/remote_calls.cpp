// Both classes keep the slots of what has crossed the link by number, and scan them for those that
// their owners have abandoned.

#include "peer/remote_calls.hpp"

#include <algorithm>
#include <utility>

#include "message/mailbox/admission.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/peers.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Only a request carries its deadline. A `Reply` that is merely part of a message has none here.
Duration deadline_of_call(ReplySlot const& slot)
{
    constexpr Duration no_deadline = nanoseconds(INT64_MAX);
    bool const has_deadline = slot.deadline != 0 && slot.deadline < no_deadline.millis();
    return has_deadline ? milliseconds(slot.deadline) : no_deadline;
}

} // namespace

// -- withdrawals

// `abandon` sets its flag and then reads `handler`. The opposite order here ensures that at least
// one side notices.
void Withdrawals::add_sent(std::uint64_t number, Address receiver, ReplySlot& slot)
{
    sent_.emplace(number, Sent{receiver, share(slot)});
    slot.handler.store(&context_.cell);
    if (slot.is_abandoned()) {
        request_scan();
    }
}

void Withdrawals::request_scan()
{
    // Scanning this many entries costs about as much as sending a message.
    constexpr std::size_t max_scanned_at_once = 64;
    if (sent_.size() <= max_scanned_at_once) {
        scan();
    } else {
        scan_.start(scan_delay(sent_.size()));
    }
}

void Withdrawals::scan_if_due()
{
    if (scan_.take_fired()) {
        scan();
    }
}

// The owners are read first, because the last handle may cancel the message just before it ends.
void Withdrawals::scan()
{
    for (auto entry = sent_.begin(); entry != sent_.end();) {
        auto const& [receiver, slot] = entry->second;
        bool const has_handles = slot->owners.load() > 1;
        bool const is_withdrawn = slot->is_abandoned();
        if (has_handles && !is_withdrawn) {
            ++entry;
            continue;
        }
        queue_.send_to(receiver, to_frame(WithdrawalFrame{entry->first, is_withdrawn}));
        entry = sent_.erase(entry);
    }
}

void Withdrawals::add_received(std::uint64_t number, Envelope& envelope)
{
    received_.emplace(number, share(add_withdrawal_mark(envelope)));
}

void Withdrawals::on_frame(WithdrawalFrame const& frame)
{
    auto const found = received_.extract(frame.message);
    if (!found.empty() && frame.is_withdrawn) {
        abandon(*found.mapped());
    }
}

void Withdrawals::sweep()
{
    scan();
    std::erase_if(received_, [](auto const& entry) { return entry.second->owners.load() == 1; });
}

void Withdrawals::on_node_lost()
{
    scan_.stop();
    sent_.clear();
    received_.clear();
}

// -- calls from this node

RemoteCalls::RemoteCalls(PeerContext const& context, SendQueue& queue)
    : context_(context), queue_(queue), pending_replies_(context.peers.totals().pending_replies),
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

// -- calls from the other node

void RemoteCalls::open_incoming(std::uint64_t number, ReplySlot& slot)
{
    incoming_.emplace(number, Incoming{share(slot)});
    pending_replies_.fetch_add(1);
}

SharedRequest RemoteCalls::find_incoming(std::uint64_t number) const
{
    auto const call = incoming_.find(number);
    return call != incoming_.end() ? share(*call->second.slot) : SharedRequest();
}

void RemoteCalls::cancel_incoming(std::uint64_t number)
{
    if (auto const call = incoming_.find(number); call != incoming_.end()) {
        give_up(call->second);
    }
}

void RemoteCalls::give_up(Incoming& call)
{
    if (std::exchange(call.is_counted, false)) {
        pending_replies_.fetch_sub(1);
    }
    abandon(*call.slot);
}

void RemoteCalls::release(Batch& batch)
{
    std::size_t const count = std::exchange(batch, {}).count;
    std::size_t const before = pending_replies_.fetch_sub(count);
    JANUS_ASSERT(before >= count);
}

void RemoteCalls::close_incoming(std::uint64_t call)
{
    is_awaited_ = true;
    if (auto const closed = incoming_.extract(call); closed && closed.mapped().is_counted) {
        ++newer_.count;
        newer_.latest_deadline =
            std::max(newer_.latest_deadline, deadline_of_call(*closed.mapped().slot));
    }
}

void RemoteCalls::send_reply(std::uint64_t call, LazyFrame frame)
{
    close_incoming(call);
    queue_.send_reply(std::move(frame));
}

void RemoteCalls::send_reply(std::uint64_t call, EncodedReply reply)
{
    close_incoming(call);
    add(std::move(reply.calls));
    ReplyFrame const frame{call, Bytes(reply.bytes)};
    queue_.send_reply(to_frame(frame));
    if (context_.runtime.should_inject(bugs::replies_twice)) {
        queue_.send(frame);
    }
}

void RemoteCalls::release_acked_replies()
{
    SendPosition const end = queue_.end();
    while (older_.count != 0 ? queue_.is_acked(older_end_) : newer_.count != 0) {
        release(older_);
        older_ = std::exchange(newer_, {});
        older_end_ = end;
    }
}

// The peer is notified when a request is abandoned, but not when a `Reply` that was forwarded
// inside another message is. Only the regular scan finds those.
void RemoteCalls::check_deadlines()
{
    schedule_scan();
    withdrawals_.sweep();
    // No cancellation or acknowledgement arrives while the link is down.
    Duration const now = milliseconds(context_.runtime.elapsed_milliseconds());
    for (auto& [number, call] : incoming_) {
        if (call.is_counted && deadline_of_call(*call.slot) < now) {
            give_up(call);
        }
    }
    for (Batch* const batch : {&older_, &newer_}) {
        if (batch->latest_deadline < now) {
            release(*batch);
        }
    }
}

void RemoteCalls::on_node_lost()
{
    scan_.stop();
    // A request that is not abandoned could be forwarded to a grain's next host after its caller's
    // later messages.
    for (auto& [number, call] : std::exchange(incoming_, {})) {
        give_up(call);
    }
    release(older_);
    release(newer_);
    frames_.fail_all();
    withdrawals_.on_node_lost();
    while (!outgoing_.empty()) {
        take(outgoing_.begin()->first).mapped().call.release(AskError{AskError::NodeLost{}});
    }
}

} // namespace janus::detail
