#pragma once
// NodeDirectory: which node a reference leads to, where there are several. Any thread.

#include <cstdint>
#include <string>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

using NodeId = std::uint64_t;

class NodeDirectory {
public:
    virtual NodeId home_of(Address actor) noexcept = 0;
    // For the log: `node 'a'`.
    virtual std::string describe(NodeId node) = 0;
    // For a message to an actor elsewhere. `is_strict`: it would be refused, not make its sender
    // wait.
    virtual bool has_room(Address actor, bool is_strict) noexcept = 0;
    // One of those that went this way.
    virtual void request_abandoned(Cell& peer) noexcept = 0;

protected:
    ~NodeDirectory() = default;
};

// The cell is the way to another node.
inline bool is_elsewhere(Address actor) noexcept
{
    return actor.cell != nullptr &&
           actor.cell->owner.load(std::memory_order_relaxed) == Owner::peer;
}

// Of an actor elsewhere.
inline bool is_node_lost(Address actor) noexcept
{
    return actor.cell->phase.load(std::memory_order_relaxed) > Phase::running;
}

inline ExitReason node_lost()
{
    return ExitReason{ExitReason::error{String("node_lost")}};
}

} // namespace janus::detail
