#pragma once
// StorePermit is the standing of one lookup or activation at a StoreGate.

#include <cstdint>

namespace janus::detail {

/// The gate knows a waiting permit by its address, so it must not move until it is released.
struct StorePermit {
    enum State : std::uint8_t { none, wanted, held };

    State state = none;
    /// The shard whose gate has the permit. It is kept here, because a grain that begins to wait
    /// before the store is open does not know its shard yet.
    std::uint16_t shard = 0;
};

} // namespace janus::detail
