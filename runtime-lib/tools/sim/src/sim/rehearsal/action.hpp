#pragma once
// Turns messages and results into Actions, which can be compared between two versions of a program.
// Call these functions in a turn.

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/wire/wire_type.hpp>

#include "sim/rehearsal/stored_grain.hpp"

namespace janus::detail::rehearsal {

/// `verb` is a word such as "posts". `receiver` is null for an actor that is not a grain. The
/// message must have a wire description.
Action action_of_message(std::string_view verb, StoredGrain const* receiver, Envelope& message);
Action action_of_stored_message(std::string_view verb, StoredGrain const& receiver,
                                StoredMessage const& message);
Action action_of_result(void const* value, WireType const& type);
/// Splits a text into several values, so that a random id in it does not hide an amount.
Action action_of_text(std::string kind, std::string text, std::string_view content);

} // namespace janus::detail::rehearsal
