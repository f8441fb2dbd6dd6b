#pragma once
// NodeDirectory: which node a reference leads to, where there are several. Any thread.

#include <cstdint>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

using NodeId = std::uint64_t;

class NodeDirectory {
public:
    virtual NodeId home_of(Address actor) noexcept = 0;

protected:
    ~NodeDirectory() = default;
};

// The cell is the way to another node.
inline bool is_elsewhere(Address actor) noexcept
{
    return actor.cell != nullptr &&
           actor.cell->owner.load(std::memory_order_relaxed) == Owner::peer;
}

} // namespace janus::detail
