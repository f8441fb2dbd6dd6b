#pragma once
// Charges a handler for the messages that it sends, in the same way as for its values. Any thread
// may use it.

#include <cstddef>

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

/// Charges the running handler for a plain send until the message has been handled or dropped. If
/// the handler has too much memory, it destroys the message and panics with P006.
void charge_message(Envelope* envelope);

/// Returns the size of the envelope's block, without the values that the message refers to.
inline std::size_t block_size_of(Envelope const& envelope) noexcept
{
    return std::size_t{envelope.operations->offset} + envelope.operations->size;
}

} // namespace janus::detail
