#pragma once
// A fingerprint tells whether a message repeats an earlier one, although another version of the
// program may have made it. It has one hash for each field, so adding, removing, reordering or
// widening a field changes nothing else. The order of a map or a set does not count.

#include <janus/bytes.hpp>
#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

/// The message must have a wire form. The result has eight bytes for each field of its type.
Bytes fingerprint_of(Envelope& message);

/// Returns true if the message has the fingerprint's protocol and case, and the same value in each
/// field that both know. A field of the case that only the message has must have its default.
bool matches_fingerprint(Envelope& message, Bytes const& fingerprint);

} // namespace janus::detail
