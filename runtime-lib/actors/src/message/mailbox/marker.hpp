#pragma once
// A marker is an envelope that marks a position in a mailbox and holds no message. The address of
// its operations identifies its kind.

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

// The marker's payload, if it has one, must be trivially destructible.
constexpr PayloadOperations marker_operations(std::string_view name,
                                              std::uint32_t offset = sizeof(Envelope),
                                              std::uint32_t size = 0) noexcept
{
    return {[](void*) noexcept {}, offset, size, name,
            [](void const*) noexcept { return std::string_view(); }};
}

} // namespace janus::detail
