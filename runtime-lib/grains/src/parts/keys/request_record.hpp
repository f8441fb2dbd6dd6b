#pragma once
// A request record is what a grain stores to tell whether a call with a known key repeats the first
// call, which another version of the program may have handled. See docs/internals/posts.md.

#include <string>
#include <string_view>

#include <janus/detail/message/envelope.hpp>

#include "codec/layout.hpp"

namespace janus::detail {

struct StoredMessage;
struct WireType;

/// Returns the normal form of the value, as the field `wire_field::content`. That is an encoding
/// which ValueReader can read, and in which equal values have equal bytes. It does not depend on
/// the width of a number, on the sign of a zero, or on the order of fields, of a map, of a set or
/// of a JSON object. Wherever `only` describes a record, the fields that `only` lacks are left out.
std::string normal_form_of(void* value, WireType const& type, Layout const& only = {});

/// Returns the record of a request. `message` must have been loaded from `sent`. The size of the
/// record is limited by the message's type, and the record never holds a secret field.
std::string record_request(Envelope& message, StoredMessage const& sent);

/// Returns true only if the request is known to equal the recorded one. `message` is null if this
/// program cannot read `sent`. An empty record equals no request.
bool is_same_request(std::string_view record, Envelope* message, StoredMessage const& sent);

} // namespace janus::detail
