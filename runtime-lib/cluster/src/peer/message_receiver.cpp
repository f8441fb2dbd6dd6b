#include "peer/message_receiver.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/grain_directory.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/observation/turn_sample.hpp"
#include "peer/actors/exported_actors.hpp"
#include "peer/client_rules.hpp"
#include "peer/remote_chain.hpp"
#include "wire/message_codec.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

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
