#include "peer/message_sender.hpp"

#include <utility>

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "message/mailbox/admitted_mark.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/observation/turn_sample.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/remote_chain.hpp"
#include "wire/references.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

// A transferred ask has been admitted to its mailbox, and its migration waits for it.
void MessageSender::send(Address to, Envelope* envelope, DeliveryOptions options)
{
    if (is_ask(*envelope) && !options.is_transferred) {
        if (!load_.admit(*request_slot(envelope->slot), held_.bytes())) {
            return drop_silently(envelope, AskError{AskError::Overloaded{}});
        }
        if (!can_send()) {
            return held_.add(to, envelope);
        }
    }
    send_held_asks(to);
    encode_and_queue(to, envelope, options);
}

void MessageSender::update()
{
    load_.update();
    if (has_unacked_sends() && queue_.is_acked(end_of_last_send_)) {
        has_unacked_sends_.store(false, std::memory_order_relaxed);
    }
    if (!held_.is_empty() && can_send()) {
        send_unless_expired(held_.take_all());
    }
}

void MessageSender::on_node_lost()
{
    held_ = {};
    has_unacked_sends_.store(false, std::memory_order_relaxed);
    load_.reset();
    forget_head();
}

bool MessageSender::try_drop_expired(HeldAsks::Ask& ask) const
{
    ReplySlot const& request = *request_slot(ask.envelope->slot);
    if (!request.is_abandoned() && request.deadline > context_.runtime.coarse_milliseconds()) {
        return false;
    }
    drop_silently(ask.envelope.release(), AskError{AskError::Timeout{}});
    return true;
}

void MessageSender::drop_expired_asks()
{
    for (HeldAsks::Ask& ask : held_.take_all()) {
        if (!try_drop_expired(ask)) {
            held_.add(ask.to, ask.envelope.release());
        }
    }
}

void MessageSender::send_unless_expired(std::vector<HeldAsks::Ask> asks)
{
    for (HeldAsks::Ask& ask : asks) {
        if (!try_drop_expired(ask)) {
            encode_and_queue(ask.to, ask.envelope.release(), {});
        }
    }
}

void MessageSender::encode_and_queue(Address to, Envelope* envelope, DeliveryOptions options)
{
    EncodedMessage message = encode_message(*envelope, context_.references);
    if (message.type == nullptr) {
        return refuse(to, envelope, message.reason);
    }
    MessageHead head;
    head.is_transferred = options.is_transferred;
    head.is_admitted = options.is_admitted;
    ReplySlot* const request = is_plain_send(*envelope) ? nullptr : request_slot(envelope->slot);
    if (request != nullptr) {
        head.callers = export_callers(*request, context_.references);
        head.is_admitted = is_admitted_mark(*request);
        head.withdrawal =
            Withdrawals::is_withdrawable(*request) ? context_.references.new_call() : 0;
    }
    std::uint64_t const withdrawal = head.withdrawal;
    std::string frame = frame_unless_head_repeats(to, message, std::move(head));
    if (frame.size() > FrameReader::max_member_frame) {
        forget_head();
        message.calls.clear(); // the envelope must hold the last copy of each `Reply`
        return refuse(to, envelope,
                      "is larger than 65 MiB with the keys of its receiver and callers");
    }

    if (SimulationObserver* const sim_observer = context_.runtime.sim_observer()) [[unlikely]] {
        sim_observer->departs(
            {context_.self, context_.node, to, *envelope, message.bytes, options.is_transferred});
    }
    if (sampled_turn != nullptr) [[unlikely]] {
        sampled_turn->other_node = context_.node;
        ++sampled_turn->remote_messages;
    }
    calls_.add(std::move(message.calls));
    if (request != nullptr) {
        watch_for_abandonment(*request);
    }
    if (frame.empty()) {
        queue_.reliable().send_message({}, message.bytes);
        if (request == nullptr && context_.runtime.should_inject(bugs::delivers_twice)) {
            queue_.reliable().send_message({}, message.bytes);
        }
    } else {
        if (queue_.needs_bulk_lane(to, frame.size())) {
            forget_head();
        }
        queue_.send_to(to, std::move(frame));
    }
    if (!is_ask(*envelope)) {
        end_of_last_send_ = queue_.end();
        has_unacked_sends_.store(true, std::memory_order_relaxed);
    }
    if (withdrawal != 0) {
        calls_.withdrawals().add_sent(withdrawal, to, *request);
    }
    drop_silently(envelope, AskError{AskError::NoReply{}});
}

std::string MessageSender::frame_unless_head_repeats(Address to, EncodedMessage const& message,
                                                     MessageHead&& head)
{
    std::string frame;
    if (!queue_.needs_bulk_lane(to, message.bytes.size()) && to == last_.to &&
        message.type == last_.type && head.callers == last_.head.callers &&
        head.is_transferred == last_.head.is_transferred &&
        head.is_admitted == last_.head.is_admitted && head.withdrawal == last_.head.withdrawal) {
        return frame;
    }
    head.to = context_.references.name_of(to);
    head.type = wire_names_of(*message.type);
    head.revision = message.type->revision;
    last_ = {to, message.type, std::move(head)};
    append_message(frame, encode_for_frame(FrameKind::message, last_.head), message.bytes);
    return frame;
}

void MessageSender::refuse(Address to, Envelope* envelope, std::string_view reason) const
{
    PayloadOperations const& payload = *envelope->operations;
    context_.runtime.warn(fmt::format(
        "{} cannot leave this node: {}",
        message_text(payload.type_name, payload.case_name(envelope->payload())), reason));
    if (is_wanted_send(*envelope)) {
        LostMessages::report(to);
    }
    drop_silently(envelope, AskError{AskError::Unhandled{}});
}

// The caller abandons the request and then reads `handler`. The opposite order here ensures that at
// least one side notices.
void MessageSender::watch_for_abandonment(ReplySlot& request)
{
    if (request.operations->is_request) {
        request.handler.store(&context_.cell);
        if (request.is_abandoned()) {
            calls_.schedule_scan();
        }
    }
}

bool can_leave_node(Envelope& message)
{
    NoReferences references;
    return encode_message(message, references).type != nullptr;
}

} // namespace janus::detail
