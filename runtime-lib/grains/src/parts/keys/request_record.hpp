#pragma once
// A request record is what a grain stores to tell whether a call with a known key repeats the first
// call, which another version of the program may have handled. See docs/internals/posts.md.

#include <string>
#include <string_view>

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

struct StoredMessage;

/// Returns the record of a request. `message` must have been loaded from `sent`. The size of the
/// record is limited by the message's type, and the record never holds a secret field.
std::string record_request(Envelope& message, StoredMessage const& sent);

/// Returns true only if the request is known to equal the recorded one. `message` is null if this
/// program cannot read `sent`. An empty record equals no request.
bool is_same_request(std::string_view record, Envelope* message, StoredMessage const& sent);

} // namespace janus::detail
