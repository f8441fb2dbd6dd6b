#pragma once
// SqlPool lends a bounded number of connections to actors, in the order of their arrival.

#include <list>
#include <vector>

#include "seams/lock.hpp"
#include "sql/connection.hpp"

namespace janus::detail {

class SqlPool final : public SqlSource {
public:
    /// A simulated pool starts no threads, and runs the blocking calls in the caller's turn.
    SqlPool(SqlConnector connector, std::int64_t max_connections, bool is_simulated);
    /// Blocks until the connections are closed.
    ~SqlPool() override;

    /// Throws `Overloaded` if no connection becomes free within `options.timeout` or too many
    /// callers are waiting, and `Unavailable` or `Rejected` if connecting fails.
    Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) override;
    /// Returns whether no connection is in use.
    bool is_idle();

private:
    class Slot;
    class Loan;

    /// Gives the loan a slot, or else queues it. Throws SqlError if the queue is full.
    void request_slot(Loan& loan);
    /// Removes the loan from the queue, unless it has a slot by now.
    void withdraw(Loan& loan);
    void release(Slot& slot);

    SqlConnector const connector_;
    std::int64_t const max_connections_;
    bool const is_simulated_;
    Lock lock_;
    std::list<Loan*> waiting_;
    std::vector<Slot*> free_; // the most recently used one is last
    // The slots are destroyed first, because their threads call `release`.
    std::vector<std::unique_ptr<Slot>> slots_;
};

} // namespace janus::detail
