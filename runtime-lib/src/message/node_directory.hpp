#pragma once
// NodeDirectory tells message delivery about the other nodes of a cluster. Any thread may use it.

#include <cstdint>
#include <string>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

using NodeId = std::uint64_t;

class NodeDirectory {
public:
    virtual NodeId home_of(Address actor) noexcept = 0;
    // Returns a description for the log, such as `node 'a'`.
    virtual std::string describe(NodeId node) = 0;

protected:
    ~NodeDirectory() = default;
};

// Returns whether the address belongs to a peer, which forwards to another node.
inline bool is_elsewhere(Address actor) noexcept
{
    return actor.cell != nullptr &&
           actor.cell->owner.load(std::memory_order_relaxed) == Owner::peer;
}

// Returns whether the node of a remote actor has been lost.
inline bool is_node_lost(Address actor) noexcept
{
    return actor.cell->phase.load(std::memory_order_relaxed) > Phase::running;
}

inline ExitReason node_lost()
{
    return ExitReason{ExitReason::error{String("node_lost")}};
}

} // namespace janus::detail
