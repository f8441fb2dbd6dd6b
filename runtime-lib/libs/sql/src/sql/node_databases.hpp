#pragma once
// NodeDatabases is this component's part of a node: its pools, and the stand-ins of its test.

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include <janus/seams.hpp>

#include "node/node.hpp"
#include "seams/lock.hpp"
#include "sql/connection.hpp"
#include "sql/pool.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// The address of a database, or nothing for the store of the node.
using SqlAddress = std::optional<std::string>;

/// The stand-ins of one test. All nodes of a simulation share them, and any thread may use them.
class SqlStandIns {
public:
    /// Returns the stand-ins of a simulation, or new ones if `simulation` is null.
    static std::shared_ptr<SqlStandIns> of(Executor const* simulation);

    void set(SqlAddress const& address, std::shared_ptr<SqlSource> source);
    /// Returns null if the address has no stand-in.
    std::shared_ptr<SqlSource> find(SqlAddress const& address);
    /// Returns a positive number by which a stand-in can tell a transaction from all others.
    std::int64_t number_transaction() { return ++transaction_count_; }

private:
    Lock lock_;
    std::map<SqlAddress, std::shared_ptr<SqlSource>> sources_;
    std::atomic<std::int64_t> transaction_count_{0};
};

/// Returns a source whose sessions call `stand_in`.
std::shared_ptr<SqlSource> source_of_stand_in(SqlStandIn stand_in);

/// The arguments of `sql_database` or `sql_views`, which identify a pool.
struct SqlTarget {
    SqlAddress address;
    SqlOptions options;

    auto key() const
    {
        return std::tie(address, options.connections, options.timeout, options.read_only,
                        options.times);
    }
    bool operator<(SqlTarget const& other) const { return key() < other.key(); }
};

/// Finds the pool or stand-in for each database. Any actor of the node may use it.
class NodeDatabases final : public NodeModule {
public:
    explicit NodeDatabases(Node& node) : node_(node) {}

    /// Returns the object of the calling actor's node.
    static NodeDatabases& of_caller();

    void start(NodeStage stage) override;
    void stop(NodeStage stage) override;

    /// Returns the stand-in of the target, or else its pool. Throws SqlError.
    std::shared_ptr<SqlSource> source_of(SqlTarget const& target);
    /// Returns a pool with a new, empty database.
    std::shared_ptr<SqlPool> make_memory_pool() const;
    SqlStandIns& stand_ins() { return *stand_ins_; }

    /// Returns whether the store may still be creating its views.
    bool may_lack_views() { return !has_views_ && stand_ins_->find(std::nullopt) == nullptr; }
    /// Waits for at most `timeout` until the store, which must be open, has created its views.
    Task<> await_views(Duration timeout);

private:
    struct Entry {
        std::shared_ptr<SqlPool> pool;
        std::uint64_t last_use = 0; // a value of `use_count_`
        // This is empty for the program's views, which no pledge forbids.
        std::optional<StoreKind> kind = {};
    };

    std::shared_ptr<SqlPool> make_pool(SqlTarget const& target);
    bool has_store_in_memory();
    void evict_idle_pools();

    Node& node_;
    std::shared_ptr<SqlStandIns> stand_ins_;
    std::atomic<bool> has_views_{false};
    Lock lock_;
    std::map<SqlTarget, Entry> pools_;
    std::shared_ptr<SqlPool> memory_pool_;
    std::shared_ptr<SqlSource> memory_views_; // null until it is used
    std::uint64_t use_count_ = 0;
};

} // namespace janus::detail
