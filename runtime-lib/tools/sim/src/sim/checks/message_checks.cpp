#include "sim/checks/message_checks.hpp"

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>

#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "message/dead_letter.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/log.hpp"
#include "message/runtime.hpp"
#include "roles/cluster_member.hpp"
#include "sim/sim_history.hpp"

namespace janus::detail {

// -- Order

namespace {

// Returns a name for the receiver that is the same on all nodes.
std::string receiver_name(Address receiver, NodeId home)
{
    if (!receiver.is_grain()) {
        return std::to_string(home) + '/' + std::to_string(receiver.number);
    }
    GrainName const name = receiver.cell->runtime->grains->name_of(receiver.generation);
    return std::string(name.type) + ':' + name.key;
}

std::string text_of(Envelope const& envelope)
{
    PayloadOperations const& payload = *envelope.operations;
    return message_text(payload.type_name,
                        payload.case_name(const_cast<Envelope&>(envelope).payload()));
}

} // namespace

OrderCheck::Stamp OrderCheck::stamp_of(Envelope const& envelope, NodeId here,
                                       std::string const& receiver)
{
    auto const known = stamps_.extract(&envelope);
    return known ? known.mapped() : Stamp{&last_taken_[{here, receiver}], ++serial_};
}

std::uint64_t OrderCheck::departs(Crossing const& message)
{
    std::string const receiver = receiver_name(message.receiver, message.to);
    Stamp const stamp = stamp_of(message.envelope, message.from, receiver);
    in_flight_[{message.from, message.to, receiver}].push_back(
        {std::hash<std::string_view>()(message.bytes), stamp, verdict_.now()});
    return stamp.serial;
}

std::optional<std::int64_t> OrderCheck::arrives(Crossing const& message)
{
    auto const link =
        in_flight_.find({message.from, message.to, receiver_name(message.receiver, message.to)});
    if (link == in_flight_.end()) {
        return {};
    }
    // Earlier messages are discarded. Either they were refused, or this message has overtaken them,
    // in which case they are reported when they arrive.
    std::list<InFlight>& sent = link->second;
    auto const found =
        std::ranges::find(sent, std::hash<std::string_view>()(message.bytes), &InFlight::hash);
    if (found == sent.end()) {
        verdict_.record_violation(
            fmt::format("{} has arrived twice or out of order", text_of(message.envelope)));
        return {};
    }
    InFlight const arrived = *found;
    sent.erase(sent.begin(), std::next(found));
    stamps_[&message.envelope] = arrived.stamp;
    return arrived.left;
}

void OrderCheck::takes(Cell& cell, Envelope const& envelope)
{
    Address const receiver = address_of(cell);
    if (!receiver.is_grain() && !stamps_.contains(&envelope)) {
        return; // a local message to a plain actor passes through only one mailbox
    }
    NodeId const here = cell.runtime->nodes->home_of({});
    auto const [last_taken, serial] = stamp_of(envelope, here, receiver_name(receiver, here));
    if (last_taken != nullptr && std::exchange(*last_taken, serial) >= serial) {
        verdict_.record_violation(
            fmt::format("{} was overtaken by a later message of its node", text_of(envelope)));
    }
}

void OrderCheck::forget_taken()
{
    for (auto& [pair, serial] : last_taken_) {
        serial = 0;
    }
}

// -- Backpressure

void BackpressureCheck::arrives(Crossing const& message, std::int64_t left)
{
    // This allows for a slow network and for reconnections.
    constexpr std::int64_t max_notification_time = 3'000;
    Address const grain = message.receiver;
    // Requests, and messages under other mailbox policies, are refused instead of delayed.
    if (!grain.is_grain() || message.is_transferred || message.envelope.slot != 0 ||
        has_capacity(grain) || grain.cell->kind.load()->limits.policy != MailboxPolicy::suspend) {
        return;
    }
    // A node that stops hands over its last messages, whatever the mailboxes hold.
    if (ClusterMember* const host = grain.cell->runtime->find<ClusterMember>()) {
        auto const view = host->placement().membership();
        if (Member const* const sender = view->find(message.from); sender && sender->is_draining) {
            return;
        }
    }
    auto const known = std::ranges::find_if(overfull_, [&](Overfull const& one) {
        return one.sender == message.from && one.grain.cell == grain.cell;
    });
    if (known == overfull_.end()) {
        overfull_.push_back({message.from, grain, verdict_.now()});
    } else if (verdict_.calm_time(known->since, left) > max_notification_time) {
        verdict_.record_violation(fmt::format("a node keeps sending to the full mailbox of {}",
                                              activation_of(*grain.cell).text()));
    }
}

void BackpressureCheck::drop_recovered_mailboxes()
{
    std::erase_if(overfull_, [](Overfull const& one) { return has_capacity(one.grain); });
}

void BackpressureCheck::forget(Runtime const& node)
{
    std::erase_if(overfull_, [&](Overfull const& one) { return one.grain.cell->runtime == &node; });
}

// -- Monitors

void MonitorCheck::before_turn(Cell& cell)
{
    // A blocked grain leaves its inbox alone, which must not be walked again in each turn.
    constexpr int max_new_sends = 64;
    Address const grain = address_of(cell);
    if (!grain.is_grain() || cell.cold_state == nullptr || cell.runtime->nodes == nullptr) {
        return;
    }
    auto const& monitors = cell.cold_state->monitors;
    std::uint64_t last_monitor = monitors.empty() ? 0 : monitors.rbegin()->first;
    for (Signal const* one = cell.signal_list; one != nullptr && one != no_signals;
         one = one->next) {
        last_monitor =
            std::max(last_monitor, one->kind == Signal::Kind::monitor ? one->monitor : 0);
    }
    Envelope const* message = last_monitor != 0 ? newest(cell.inbox) : nullptr;
    for (int left = max_new_sends; left > 0 && message != nullptr && message != cell.in_place;
         --left, message = message->next) {
        if (message->slot == 0 && message->generation == grain.generation &&
            message->operations != &stop_marker) {
            held_.try_emplace(message, Send{grain, last_monitor});
        }
    }
}

void MonitorCheck::departs(Envelope const& envelope, std::uint64_t serial)
{
    if (auto const send = held_.extract(&envelope)) {
        missing_.emplace(serial, send.mapped())->second.missing_since = verdict_.now();
    }
}

void MonitorCheck::arrives(Envelope const& envelope, std::uint64_t serial)
{
    if (auto const send =
            serial != 0 ? missing_.extract(serial) : decltype(missing_)::node_type()) {
        held_.insert_or_assign(&envelope, send.mapped());
    }
}

// A route that still looks for the host learns of a loss only from that host.
void MonitorCheck::check()
{
    std::erase_if(missing_, [this](auto const& entry) {
        Send const& send = entry.second;
        Cell& cell = *send.grain.cell;
        if (address_of(cell) != send.grain || cell.cold_state == nullptr) {
            return true;
        }
        bool const is_watched = std::ranges::any_of(cell.cold_state->monitors, [&](auto monitor) {
            ColdState const* const watcher = monitor.second.cell->cold_state;
            return monitor.first <= send.last_monitor && watcher != nullptr &&
                   watcher->watching.contains(monitor.first);
        });
        if (is_watched && cell.signal_list == nullptr &&
            activation_of(cell).route()->is_settled() &&
            verdict_.calm_time(send.missing_since, verdict_.now()) > time_limit.millis()) {
            verdict_.record_violation(
                fmt::format("a message to {} is lost, but a monitor has not fired",
                            activation_of(cell).text()));
        }
        return !is_watched;
    });
}

void MonitorCheck::forget(Runtime const& node)
{
    auto const is_of_node = [&](auto const& one) {
        return one.second.grain.cell->runtime == &node;
    };
    std::erase_if(held_, is_of_node);
    std::erase_if(missing_, is_of_node);
}

// -- Execution

namespace {

// Encoding a growing state before every request would take quadratic time.
constexpr std::size_t max_compared_field_bytes = 8 << 10;

// Returns nothing for a plain actor, and for a state that cannot be encoded.
std::optional<std::string> stored_fields_in(Cell& cell)
try {
    if (grain_of(&cell) == nullptr || cell.phase != Phase::running ||
        activation_of(cell).type().persist == Persist::never) {
        return std::nullopt;
    }
    StateWriter writer;
    activation_of(cell).incarnation().state().object->encode(writer);
    return writer.take();
} catch (...) {
    return std::nullopt;
}

} // namespace

void ExecutionCheck::takes(Cell& cell, Envelope const& envelope)
{
    Handler& handler = handlers_[&cell];
    std::uint32_t const generation = address_of(cell).generation;
    handler = {.request = request_slot(envelope.slot),
               .generation = generation,
               .is_large = handler.is_large && handler.generation == generation};
    if (handler.request == nullptr || !handler.request->operations->is_request) {
        return;
    }
    count_for_caller(*handler.request, 1);
    if (!handler.is_large) {
        handler.fields = stored_fields_in(cell);
        handler.is_large = handler.fields && handler.fields->size() > max_compared_field_bytes;
    }
}

void ExecutionCheck::count_for_caller(ReplySlot const& request, int change)
{
    auto const caller = handlers_.find(request.waiter);
    if (caller != handlers_.end() && request.parent != nullptr &&
        caller->second.request == request.parent) {
        caller->second.executed_asks += change;
    }
}

void ExecutionCheck::denies(Cell& cell, ReplySlot const& request)
{
    if (request_slot(cell.request) != &request) {
        return;
    }
    count_for_caller(request, -1);
    Handler const& handler = handlers_[&cell];
    if (handler.request != &request || handler.generation != address_of(cell).generation ||
        cell.phase != Phase::running) {
        return;
    }
    bool const has_changed = handler.fields && handler.fields != stored_fields_in(cell);
    if (has_changed || handler.executed_asks > 0) {
        verdict_.record_violation(fmt::format(
            "{} reports a request as not executed, although {}", name_for_log(address_of(cell)),
            has_changed ? "it has changed its state" : "one of its own asks was handled"));
    }
}

// -- Groups

std::uint64_t GroupCheck::home_forwards(Runtime const& node, std::string_view group)
{
    std::uint64_t const stamp = previous_.size();
    previous_.push_back(std::exchange(last_stamps_[{&node, std::string(group)}], stamp));
    return stamp;
}

void GroupCheck::member_starts(Runtime const& node, std::uint64_t member)
{
    members_[{&node, member}].may_skip = true;
}

void GroupCheck::member_receives(Runtime const& node, std::uint64_t member, std::uint64_t stamp)
{
    Position const before = std::exchange(members_[{&node, member}], {stamp, false});
    if (stamp <= before.stamp) {
        verdict_.record_violation("a member of a group has received a message out of order");
    } else if (!before.may_skip && previous_.at(stamp) != before.stamp) {
        verdict_.record_violation("a member of a group has left its home's sequence without a gap");
    }
}

void GroupCheck::forget(Runtime const& node)
{
    auto const is_on_node = [&node](auto const& one) { return one.first.first == &node; };
    std::erase_if(last_stamps_, is_on_node);
    std::erase_if(members_, is_on_node);
}

} // namespace janus::detail
