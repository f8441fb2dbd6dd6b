#pragma once
// A statement that names the database inside the closure of a transaction would commit by itself,
// and would survive a rollback. SqlScope finds such statements. An actor's record of its open
// transactions passes to the tasks that it spawns meanwhile. Use it only in an actor's turn.

#include "sql/stand_ins.hpp"
#include "sql/transaction.hpp"

namespace janus::detail {

class SqlScope {
public:
    /// Records that the caller is inside the transaction until that ends.
    static void enter(SqlAddress address, std::shared_ptr<SqlTransaction> const& transaction);
    /// Throws `SqlError::Rejected` if the caller is inside a transaction on the database, which
    /// then fails too.
    static void require_outside(SqlAddress const& address);

    SqlAddress address;
    std::weak_ptr<SqlTransaction> transaction;
    std::shared_ptr<SqlScope const> outer;
};

} // namespace janus::detail
