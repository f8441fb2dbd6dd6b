#pragma once
// ModelStore holds the rows and the membership table that the nodes of a simulated world share. Any
// node can be cut off from it. It checks that no row is taken from a live member and that the
// writes of each row form a single chain. It is not thread-safe.

#include <set>

#include <janus/seams.hpp>

#include "membership/membership_view.hpp"
#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"
#include "store/member_table.hpp"
#include "store/memory_store.hpp"

namespace janus::detail {

class ModelStore {
public:
    ModelStore(Timeline& timeline, std::uint64_t seed) : timeline_(timeline), random_(seed) {}

    // Returns the store as the given node sees it.
    std::unique_ptr<Stores> open(std::size_t node);
    void cut(std::size_t node) { cut_.insert(node); }
    void heal() { cut_.clear(); }
    bool has_cuts() const noexcept { return !cut_.empty(); }
    // Takes a snapshot and returns a function that fails over to it. That function does nothing if
    // another failover has happened in the meantime.
    std::function<void()> copy_to_standby();
    // Returns whether the node has yet to recover from a failover, in which case the rows and the
    // membership view may lack what the node knows.
    bool is_behind(std::size_t node) const { return server_ != 1 && !recovered_.contains(node); }
    std::map<StoreKey, StoreRow>& rows() { return rows_.all(); }
    // Deletes former members from the table, as an operator might.
    void delete_the_dead();
    void delete_heartbeats() { heartbeats_.clear(); }
    MembershipView const& membership() const noexcept { return membership_; }

    // Set all three callbacks before the store is used.
    std::function<void(std::string)> violated;
    std::function<void()> exchanged;
    std::function<void(std::uint64_t write_id)> stored;
    // The number of table requests so far, and the number of the request whose response is lost.
    std::uint64_t exchanges = 0;
    std::uint64_t failing_exchange = 0;

private:
    class Rows;
    class Table;

    struct LastWrite {
        std::uint64_t etag = 0;
        std::uint64_t epoch = 0;
        NodeId writer = 0;
        std::uint64_t server = 0;
    };

    void check_chain(StoreWrite const& write, NodeId writer);
    TableResult run(TableRequest const& request);

    Timeline& timeline_;
    SeededRandom random_;
    MemoryRows rows_;
    std::map<StoreKey, LastWrite> last_writes_; // not rolled back by a failover
    std::set<std::size_t> cut_;
    MembershipView membership_;
    std::string document_;
    std::uint64_t version_ = 0;
    std::uint64_t server_ = 1;        // the current timeline; see TableResult
    std::set<std::size_t> recovered_; // nodes that have recovered on this timeline
    std::map<NodeId, std::pair<Heartbeat, std::int64_t>> heartbeats_; // with the time of each
};

} // namespace janus::detail
