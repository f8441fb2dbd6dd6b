#pragma once
// Derives layouts from the types that the message codec uses. Any thread may call these functions.

#include <janus/detail/wire/wire_message.hpp>

#include "codec/layout.hpp"

namespace janus::detail {

/// Covers only the parts that the value has, because constructing others would run their defaults.
Layout layout_of_value(void const* value, WireType const& type);

/// Covers every part that a value could have. `show` passes a default value to the visitor's
/// `element`. Throws if the default value of a part panics.
Layout layout_of_type(void (*show)(PartVisitor& visitor));
Layout layout_of_type(WireMessage const& message);

} // namespace janus::detail
