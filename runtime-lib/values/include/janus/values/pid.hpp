#pragma once
// The identifier of an actor.

#include <compare>
#include <cstdint>
#include <functional>

#include <janus/string.hpp>

namespace janus {

/// Identifies an actor. Numbers are assigned in the order of spawning, and are reused only after
/// about four billion spawns. A supervised restart keeps the number. Any thread may use it.
struct Pid {
    std::uint32_t number = 0; ///< 0 means no actor.
    std::uint64_t node = 0;   ///< The node that assigned the number, or 0 for this node.

    /// Returns `<17>`, or `<2/17>` for an actor of node 2.
    String to_text() const;

    friend bool operator==(Pid, Pid) = default;
    friend std::strong_ordering operator<=>(Pid, Pid) = default;
};

} // namespace janus

template <> struct std::hash<janus::Pid> {
    std::size_t operator()(janus::Pid pid) const noexcept
    {
        return std::hash<std::uint32_t>()(pid.number);
    }
};
