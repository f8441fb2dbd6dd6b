#pragma once
// StorePermit is the standing of one lookup or activation at the StoreGate.

#include <cstdint>

namespace janus::detail {

/// The gate knows a waiting permit by its address, so it must not move until it is released.
enum class StorePermit : std::uint8_t { none, wanted, held };

} // namespace janus::detail
