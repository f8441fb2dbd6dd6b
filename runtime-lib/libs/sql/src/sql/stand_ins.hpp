#pragma once
// The stand-ins of one test. All nodes of a simulation share them, and any thread may use them.

#include <atomic>
#include <map>
#include <optional>
#include <string>

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "sql/session.hpp"

namespace janus::detail {

/// The address of a database, or nothing for the store of the node.
using SqlAddress = std::optional<std::string>;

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

} // namespace janus::detail
