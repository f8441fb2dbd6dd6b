#pragma once
// Shows a message with its fields. It works from the description that the message has for the wire,
// so that programs contain no extra code for the simulator's reports.

#include <string>

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

struct WireType;

/// Returns a text such as `WalletMsg.Deposit { id: "a", amount: 10 }`. A long text is cut short,
/// and a message that has no wire description is shown without its fields. Call it in a turn.
std::string describe_message(Envelope const& envelope);
/// Does the same for any value.
std::string describe_value(void const* value, WireType const& type);

} // namespace janus::detail
