#pragma once
// ModelStore: the rows and the table of members that the nodes of a simulated world share. It can
// be cut off from any of them, and checks that no row is taken from a member and that the
// writes of each form one chain. One thread uses it.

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

    // As the node of this number sees it.
    std::unique_ptr<Stores> open(std::size_t node);
    void cut(std::size_t node) { cut_.insert(node); }
    void heal() { cut_.clear(); }
    bool has_cuts() const noexcept { return !cut_.empty(); }
    // The call puts the standby in its place, unless another has been meanwhile.
    std::function<void()> copy_to_standby();
    // Since a failover its rows and its roster may lack what this node knows.
    bool is_behind(std::size_t node) const { return server_ != 1 && !recovered_.contains(node); }
    std::map<StoreKey, StoreRow>& rows() { return rows_.all(); }
    // As an operator might.
    void delete_the_dead();
    void delete_heartbeats() { heartbeats_.clear(); }
    MembershipView const& membership() const noexcept { return membership_; }

    // All three are set before the first call.
    std::function<void(std::string)> violated;
    std::function<void()> exchanged;
    std::function<void(std::uint64_t write_id)> stored;
    // Calls of the table so far, and the one whose answer is lost.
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
    std::map<StoreKey, LastWrite> last_writes_; // which no failover takes back
    std::set<std::size_t> cut_;
    MembershipView membership_;
    std::string document_;
    std::uint64_t version_ = 0;
    std::uint64_t server_ = 1;        // its timeline, in the sense of TableResult
    std::set<std::size_t> recovered_; // nodes that have said so on this one
    std::map<NodeId, std::pair<Heartbeat, std::int64_t>> heartbeats_; // and when
};

} // namespace janus::detail
