#pragma once
// Markers: envelopes that keep a place in a mailbox and hold no message. They are told apart by the
// address of their operations.

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// What follows the envelope's header, if anything, needs no destructor.
constexpr PayloadOperations marker_operations(std::string_view name,
                                              std::uint32_t offset = sizeof(Envelope),
                                              std::uint32_t size = 0) noexcept
{
    return {[](void*) noexcept {}, offset, size, name,
            [](void const*) noexcept { return std::string_view(); }};
}

} // namespace janus::detail
