#pragma once
// A fingerprint tells whether a message repeats an earlier one, although another version of the
// program may have made it. It has one hash for each field, so adding, removing, reordering or
// widening a field changes nothing else. The order of a map, a set or a JSON object does not count,
// nor does the sign of a zero or the name by which a reference knows its grain's type.

#include <string>
#include <string_view>

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

class GrainHost;

/// The message must have a wire form. The result has about eight bytes for each field of its type.
std::string fingerprint_of(GrainHost const& host, Envelope& message);

/// Says which values a field of the case may have if only the message has it.
enum class AddedFields : bool { at_default, any };

/// Returns true if the message has the fingerprint's protocol and case, and the same value in each
/// field that both know.
bool matches_fingerprint(GrainHost const& host, Envelope& message, std::string_view fingerprint,
                         AddedFields added);

} // namespace janus::detail
