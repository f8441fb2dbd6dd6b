#pragma once
// Transactions and savepoints, and the check for statements that bypass an open transaction.

#include <optional>

#include "seams/lock.hpp"
#include "sql/connection.hpp"
#include "sql/node_databases.hpp"

namespace janus::detail {

/// A transaction or a savepoint. Its handle may reach other actors and may outlive it, so whatever
/// uses the session takes it out, and puts it back afterwards. If that user is cancelled or killed,
/// the session is destroyed instead, and the transaction can no longer commit. Any thread may use a
/// transaction, which must outlive its tasks. The tasks throw SqlError.
class SqlTransaction {
public:
    SqlTransaction(std::unique_ptr<SqlSession> session, std::int64_t number)
        : number_(number), session_(std::move(session))
    {}
    /// Makes a savepoint, which has the session of `outer` until it ends. Throws SqlError.
    explicit SqlTransaction(std::shared_ptr<SqlTransaction> outer)
        : outer_(std::move(outer)), number_(outer_->number_), session_(outer_->take_session())
    {}

    /// Runs BEGIN or SAVEPOINT. Await it once, before any other task.
    Task<> begin();
    /// Runs a statement. After a failure, all later statements and the commit fail too.
    Task<SqlRows> run(SqlStatement statement);
    /// Records a failure that the database has not seen.
    void fail(SqlError const& error);
    /// Commits or rolls back. Throws only if it should commit and cannot.
    Task<> end(bool should_commit);
    /// Ends the transaction, if it is still open, and has it rolled back in the background.
    void abandon();
    bool has_ended();

private:
    std::unique_ptr<SqlSession> take_session();
    void put_back(std::unique_ptr<SqlSession> session);
    Task<> roll_back(std::unique_ptr<SqlSession> session);
    Task<SqlRows> control(SqlSession& session, char const* text) const;

    std::shared_ptr<SqlTransaction> const outer_; // null unless this is a savepoint
    std::int64_t const number_;
    Lock lock_;
    std::unique_ptr<SqlSession> session_;
    std::optional<SqlError> failure_; // the first one
    bool has_ended_ = false;
};

// A statement that names the database inside the closure of a transaction would commit by itself,
// and would survive a rollback. SqlScope finds such statements. An actor's record of its open
// transactions passes to the tasks that it spawns meanwhile. Use it only in an actor's turn.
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
