#pragma once
// NodeDirectory tells message delivery about the other nodes of a cluster. Any thread may use it.

#include <cstdint>
#include <string>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

using NodeId = std::uint64_t;

// This bit is set in the id of a client, and in no member id.
inline constexpr NodeId client_id_bit = NodeId{1} << 63;

constexpr bool is_client_id(NodeId id) noexcept
{
    return (id & client_id_bit) != 0;
}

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

// The exit reason for a monitor or a link that a client cannot have.
inline ExitReason not_on_client()
{
    return ExitReason{ExitReason::error{String("not_on_client")}};
}

// Returns whether the runtime is that of a client, which hosts no grain and has no store.
bool is_client(Runtime const& runtime) noexcept;

} // namespace janus::detail
