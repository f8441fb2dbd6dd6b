#pragma once
// Turns the JSON arguments of a request into a message.

#include <janus/detail/api/api_table.hpp>

#include "json/json_decoding.hpp"
#include "message/owned_envelope.hpp"

namespace janus::detail {

/// Makes a message without its callers and its reply. Throws DecodeError or ValueTooLarge.
OwnedEnvelope read_api_arguments(ApiCase const& api_case, JsonPlace const& arguments);
/// Sets the fields of the type `Caller` in a message, and returns whether there are any.
bool set_caller(Envelope& message, Caller const& caller);

} // namespace janus::detail
