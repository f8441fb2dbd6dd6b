#pragma once
// A workload for a simulated cluster whose grains count in a session, and the parts of it that the
// tests of sessions share.

#include <optional>
#include <string>
#include <vector>

#include "../tools/sim/sample_cluster.hpp"

namespace world_test {

// A simulated cluster with baskets, which are grains that count in a session field. A basket with
// an even key also has a stored field, and one with an odd key stores nothing.
struct Baskets : Cluster {
    enum Request : std::int64_t {
        read,
        add,
        add_and_store, // also changes the stored field
        add_and_crash, // adds `rolled_back` and then panics
        change_type,   // writes the session as an incompatible version of the program would
        add_new_field, // writes the session with a field that only a newer version would know
        erase,
        grow // makes the session larger than its limit
    };
    static constexpr std::int64_t rolled_back = 1'000'000;

    Baskets(std::uint64_t seed, World::Settings settings);
    Baskets(std::uint64_t seed, std::size_t nodes,
            std::optional<janus::detail::PlantedBug> planted = {})
        : Baskets(seed, settings(nodes, "none", planted))
    {}

    // Call it on one of the nodes.
    static janus::ActorRef<PortMsg> basket(std::int64_t key);
    // Returns the count, or the name of the error.
    std::string ask(std::int64_t key, Request request, std::size_t from = 0);
    // Returns the living nodes that have a copy of the basket's session, once for each copy. With
    // `only_named`, a copy counts only if the session's row names it.
    std::vector<std::size_t> holders(std::int64_t key, bool only_named = false);
};

// Calls baskets from 2 to 5 nodes while all kinds of faults are injected, and returns the first
// problem or an empty string. The simulator checks the invariants of sessions. The workload adds
// that only the loss of a member fails a call, and that each session ends up with two copies.
std::string run_sessions(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                         std::vector<std::string>* log = nullptr);

} // namespace world_test
