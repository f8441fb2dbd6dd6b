#pragma once
// FormedCluster simulates only the membership of a cluster: the real protocol, probes and table,
// without grains and without the links for messages. Its first nodes are already listed in the
// table. That makes hundreds of nodes affordable. It is not thread-safe.

#include <memory>
#include <string>
#include <vector>

#include <janus/system.hpp>

#include "sim/database/model_store.hpp"
#include "sim/sim_executor.hpp"
#include "sim/sim_network.hpp"

namespace membership_simulation {

using janus::Duration;
using janus::detail::MembershipView;

class FormedCluster {
public:
    struct Settings {
        std::uint64_t seed = 1;
        std::size_t nodes = 0;
        janus::detail::Replication replication = janus::detail::Replication::none;
    };
    struct Totals {
        std::uint64_t requests = 0;
        std::uint64_t swaps = 0; // attempts to replace the document
        std::uint64_t won_swaps = 0;
        std::uint64_t document_bytes = 0; // of the documents that were new to their readers
        std::uint64_t probes = 0;
        std::uint64_t probe_bytes = 0;
        std::uint64_t lapses = 0; // how often a node has lost its lease without being asked to
    };

    explicit FormedCluster(Settings const& settings);
    ~FormedCluster();

    // Starts another node, and returns its number.
    std::size_t start();
    // With `with_machine`, the other nodes do not see its connections close.
    void crash(std::size_t node, bool with_machine);
    // Makes the node announce that it drains, then leave, and then end.
    void stop(std::size_t node);
    void freeze(std::size_t node, Duration time);
    // Cuts all links between the two groups, in both directions.
    void separate(std::vector<std::size_t> const& one, std::vector<std::size_t> const& other);

    // Throws `std::runtime_error` if the condition is still false after `limit`, or as soon as a
    // node holds a lease without being a member. Returns the time that has passed.
    Duration run_until(char const* what, Duration limit, std::function<bool()> const& condition);
    void run_for(Duration time);

    std::vector<std::size_t> running() const;
    bool has_lease(std::size_t node) const;
    // Returns why the node was last refused, or an empty string.
    std::string const& refusal(std::size_t node) const;
    // Returns whether exactly these nodes are active, and all hold a lease and have the stored
    // view.
    bool consists_of(std::vector<std::size_t> const& nodes) const;
    MembershipView const& view() const { return store_.membership(); }
    Duration now() const { return janus::nanoseconds(timeline_.now()); }
    // Returns the totals since the last call.
    Totals take_totals();

    janus::detail::ModelStore& store() { return store_; }
    janus::detail::SimNetwork& network() { return network_; }

private:
    class Node;
    struct SilentLog final : janus::Log {
        void write(janus::LogLevel, std::string_view) noexcept override {}
    };

    void check_leases();
    void end_stopped_nodes();

    std::uint64_t const seed_;
    janus::detail::ManualClock clock_;
    janus::detail::SeededRandom random_;
    SilentLog log_;
    janus::detail::SimExecutor executor_{clock_};
    janus::detail::Timeline timeline_{clock_};
    janus::detail::SimNetwork network_;
    janus::detail::ModelStore store_;
    janus::ActorSystem system_; // all nodes share its log, metrics and random numbers
    Totals totals_;
    std::uint64_t reported_probe_bytes_ = 0;
    std::string violation_;
    std::vector<std::unique_ptr<Node>> nodes_; // null after the node has ended
};

} // namespace membership_simulation
