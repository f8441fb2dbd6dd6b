// A message frame consists of a MessageHead and the encoded message. Both sides remember the last
// head, so that a run of similar messages sends it only once.

#include "peer/messages.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/admission.hpp"
#include "message/observation/observer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "peer/actors/remote_monitors.hpp"
#include "peer/client_peers.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/deadlock_check.hpp"
#include "wire/references.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

// -- sending

void MessageSender::measure_load()
{
    // This is longer than a round trip between continents.
    constexpr Duration min_stall = milliseconds(500);
    ReliableLink& link = queue_.reliable();
    bool const had_unacked = std::exchange(load_.has_unacked, link.unacked_bytes() != 0);
    if (!had_unacked && !load_.has_unacked) {
        return;
    }
    Duration const now = milliseconds(context_.runtime.coarse_milliseconds());
    std::uint64_t const acked = link.end() - link.unacked_bytes();
    if (std::exchange(load_.last_acked, acked) != acked || !had_unacked) {
        load_.last_progress = now;
    }
    load_.is_stalled = now - load_.last_progress >= min_stall;
    if (load_.predictor.is_in_round() && acked >= load_.round_end) {
        load_.predictor.end_round(acked - load_.round_start, now);
    }
    // A few bytes are not worth a prompt acknowledgement, without which a round would seem slow.
    std::size_t const min_round_bytes = ClusterThresholds::send_window_bytes() / 256;
    if (!load_.predictor.is_in_round() && load_.has_unacked &&
        (load_.is_stalled || pending_bytes() >= min_round_bytes)) {
        link.request_ack();
        load_.round_start = acked;
        load_.round_end = link.end();
        load_.predictor.begin_round(load_.is_stalled ? load_.last_progress : now);
    }
}

bool MessageSender::admit(ReplySlot const& request)
{
    // Fewer bytes do not count as overload. If they wait long, the link is down and may recover.
    constexpr std::size_t min_backlog = std::size_t{64} << 10;
    std::size_t const backlog = queue_.reliable().unacked_bytes() + held_bytes_;
    if (backlog < min_backlog || !load_.predictor.is_in_round()) {
        return true;
    }
    Duration const now = milliseconds(context_.runtime.coarse_milliseconds());
    Duration const delay = load_.predictor.predict(backlog, now);
    Duration const left = time_left(request, now);
    if (load_.predictor.admit(delay, left, now)) {
        return true;
    }
    context_.runtime.overload.add(
        OverloadReport::Queue::link, std::to_string(context_.node),
        [this] { return context_.describe(); },
        [&] { return OverloadReport::delay_text("for the link", delay, left); });
    return false;
}

void MessageSender::hold(Address to, Envelope* ask)
{
    held_bytes_ += ask->weight * weight_unit;
    held_[receiver_key(to)].push_back({to, OwnedEnvelope(ask)});
}

std::vector<MessageSender::HeldAsk> MessageSender::take_held_asks()
{
    std::vector<HeldAsk> all;
    for (auto& [receiver, asks] : std::exchange(held_, {})) {
        std::ranges::move(asks, std::back_inserter(all));
    }
    held_bytes_ = 0;
    return all;
}

void MessageSender::send_held_asks(Address receiver)
{
    if (held_.empty()) [[likely]] {
        return;
    }
    if (auto const found = held_.extract(receiver_key(receiver))) {
        for (HeldAsk const& ask : found.mapped()) {
            held_bytes_ -= ask.envelope->weight * weight_unit;
        }
        send_unless_expired(std::move(found.mapped()));
    }
}

// A transferred ask has been admitted to its mailbox, and its migration waits for it.
void MessageSender::send(Address to, Envelope* envelope, DeliveryOptions options)
{
    if (is_ask(*envelope) && !options.is_transferred) {
        if (!admit(*request_slot(envelope->slot))) {
            return drop_silently(envelope, AskError{AskError::Overloaded{}});
        }
        if (!can_send()) {
            return hold(to, envelope);
        }
    }
    send_held_asks(to);
    encode_and_queue(to, envelope, options);
}

void MessageSender::update()
{
    measure_load();
    if (has_unacked_sends() && queue_.is_acked(end_of_last_send_)) {
        has_unacked_sends_.store(false, std::memory_order_relaxed);
    }
    if (!held_.empty() && can_send()) {
        send_unless_expired(take_held_asks());
    }
}

void MessageSender::on_node_lost()
{
    held_.clear();
    held_bytes_ = 0;
    has_unacked_sends_.store(false, std::memory_order_relaxed);
    load_ = {}; // the link begins again at position 0
    forget_head();
}

bool MessageSender::try_drop_expired(HeldAsk& ask) const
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
    for (HeldAsk& ask : take_held_asks()) {
        if (!try_drop_expired(ask)) {
            hold(ask.to, ask.envelope.release());
        }
    }
}

void MessageSender::send_unless_expired(std::vector<HeldAsk> asks)
{
    for (HeldAsk& ask : asks) {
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

// -- receiving

void MessageReceiver::on_message(std::string_view frame)
{
    ByteCursor cursor(frame);
    if (std::string_view const bytes = cursor.counted();
        cursor.failed() || (!bytes.empty() && !on_head(bytes))) {
        return context_.reject(Rejected::frame, "a damaged frame");
    }
    if (context_.serves_client() && !may_client_send(last_.head, last_.type)) {
        return drop_client(context_, "a message that only nodes may send");
    }
    std::string_view const content = cursor.rest();
    if (last_.type == nullptr) {
        context_.reject(
            Rejected::message_type,
            fmt::format("messages that this program does not know: {}",
                        message_type_text(last_.head.type.view(), last_.head.revision)));
        report_if_send(content);
        return refuse_message(content, AskError{AskError::Unhandled{}}, context_.references);
    }
    Address& to = last_.to;
    if (to.cell == nullptr ||
        to.cell->generation.load(std::memory_order_relaxed) != to.generation) {
        to = context_.references.import_actor(last_.head.to, {&last_.type->payload});
    }
    if (to.cell == nullptr && !last_.head.to.type.is_empty()) {
        context_.reject(Rejected::receiver,
                        fmt::format("{} to a grain that does not take it in this program: {}",
                                    last_.type->name, last_.head.to.type.view()));
        report_if_send(content);
        return refuse_message(content, AskError{AskError::Unhandled{}}, context_.references);
    }
    if (!is_alive(to)) {
        return refuse_for_ended_actor(content);
    }
    DecodedMessage const message = decode_message(content, *last_.type, context_.references);
    if (message.envelope == nullptr) {
        report_if_send(content);
        return context_.reject(Rejected::message, fmt::format("{} that cannot be read: {}",
                                                              last_.type->name, message.reason));
    }
    if (SimulationObserver* const sim_observer = context_.runtime.sim_observer()) [[unlikely]] {
        sim_observer->arrives({context_.node, context_.self, to, *message.envelope, content,
                               last_.head.is_transferred});
    }
    if (sampled_turn != nullptr) [[unlikely]] {
        sampled_turn->other_node = context_.node;
        ++sampled_turn->remote_messages;
        sampled_turn->add_receiver(to);
    }
    deliver(message);
}

bool MessageReceiver::on_head(std::string_view bytes)
{
    check_mailbox();
    Option<MessageHead> head = decode_record<MessageHead>(bytes);
    last_ = {};
    if (head.is_none()) {
        return false;
    }
    last_.type = find_message_type(head->type.view(), head->revision, context_.runtime.types);
    last_.head = *std::move(head);
    return true;
}

// Reports an unreadable message as lost, unless it has a caller, which gets an error.
void MessageReceiver::report_if_send(std::string_view content) const
{
    ValueReader reader(content, context_.references);
    reader.read_calls();
    if (reader.calls().empty()) {
        LostMessages::report(context_.references.import_actor(last_.head.to, {}));
    }
}

void MessageReceiver::refuse_for_ended_actor(std::string_view content)
{
    context_.reject(Rejected::receiver,
                    fmt::format("{} to an actor that is gone", last_.type->name));
    // An actor that lacks the message's protocol also resolves to no address, but is alive.
    if (!last_.has_reported_end && last_.head.to.node == context_.self &&
        has_ended_for_good(context_.references.import_actor(last_.head.to, {}))) {
        last_.has_reported_end = true;
        queue_.send_after_all(BulkLane::unordered, to_frame(EndedFrame{last_.head.to}));
    }
    refuse_message(content, AskError{AskError::ActorDead{}}, context_.references);
}

void MessageReceiver::deliver(DecodedMessage const& message)
{
    Envelope* const envelope = message.envelope;
    Address const to = last_.to;
    MessageHead const& head = last_.head;
    ReplySlot* const request = is_plain_send(*envelope) ? nullptr : request_slot(envelope->slot);
    if (request != nullptr && context_.references.open_requests() > max_client_requests) {
        return drop_silently(envelope, AskError{AskError::Overloaded{}});
    }
    std::size_t const bytes = sizeof(Envelope) + envelope->weight * weight_unit;
    if (request != nullptr) {
        import_callers(*request, head.callers, message.calls, context_);
    } else if (head.withdrawal != 0) {
        withdrawals_.add_received(head.withdrawal, *envelope);
    }
    growth_ = std::max(growth_, Growth::grown);
    if (head.is_transferred && to.is_grain()) {
        context_.runtime.grains->accept_transferred(to, OwnedEnvelope(envelope));
    } else if (request != nullptr) {
        post_request(to, envelope, *request);
    } else if ((head.is_admitted ? post_admitted(to, envelope) : post(to, envelope)) ==
               Delivery::overfull) {
        growth_ = Growth::overfilled;
        excess_bytes_ += bytes;
    }
}

void MessageReceiver::check_mailbox()
{
    Growth const growth = std::exchange(growth_, Growth::none);
    if (growth != Growth::none && last_.to.cell != nullptr) {
        reports_.report_if_full(last_.to, last_.head.to, growth == Growth::overfilled);
    }
    std::size_t const excess = std::exchange(excess_bytes_, 0);
    if (excess != 0 && context_.serves_client() &&
        reports_.add_excess(last_.to, excess) > max_client_bytes) {
        drop_client(context_, "more than 128 MiB to a mailbox that is full");
    }
}

void MessageReceiver::on_node_lost()
{
    last_ = {};
    growth_ = Growth::none;
    excess_bytes_ = 0;
}

void MessageReceiver::on_types(TypesFrame const& frame)
{
    if (!std::exchange(has_compared_types_, true)) {
        log_type_differences(context_.runtime.log(), context_.describe(), frame.types,
                             context_.runtime.types);
    }
}

} // namespace janus::detail
