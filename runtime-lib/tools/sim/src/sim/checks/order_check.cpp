#include "sim/checks/order_check.hpp"

#include <fmt/format.h>

#include <janus/detail/message/envelope.hpp>

#include "message/dead_letter.hpp"
#include "message/grain_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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

} // namespace janus::detail
