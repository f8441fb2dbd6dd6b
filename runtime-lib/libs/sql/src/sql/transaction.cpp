// Runs the statements that begin and end transactions and savepoints, and tracks the transactions
// that each actor is inside.
#include "sql/transaction.hpp"

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "actor/cold_state.hpp"

namespace janus::detail {

Task<SqlRows> SqlTransaction::control(SqlSession& session, char const* text) const
{
    return session.run({.code = text, .transaction_number = number_});
}

Task<> SqlTransaction::begin()
{
    Task<SqlRows> beginning = control(*session_, outer_ ? "SAVEPOINT janus" : "BEGIN");
    try {
        co_await beginning;
    } catch (SqlError const& error) {
        if (outer_) {
            outer_->fail(error);
        }
        throw;
    }
}

Task<SqlRows> SqlTransaction::run(SqlStatement statement)
{
    std::unique_ptr<SqlSession> session = take_session();
    statement.transaction_number = number_;
    try {
        Task<SqlRows> running = session->run(std::move(statement));
        SqlRows rows = co_await running;
        put_back(std::move(session));
        co_return rows;
    } catch (SqlError const& error) {
        fail(error);
        put_back(std::move(session));
        throw;
    }
}

void SqlTransaction::fail(SqlError const& error)
{
    LockGuard const guard(lock_);
    if (!failure_) {
        failure_ = in_sql_context("an earlier statement has failed the transaction", error);
    }
}

Task<> SqlTransaction::end(bool should_commit)
{
    if (must_cancel(current_cell())) {
        throw Cancelled();
    }
    std::unique_ptr<SqlSession> session;
    std::optional<SqlError> failure;
    {
        LockGuard const guard(lock_);
        has_ended_ = true;
        session = std::move(session_);
        failure = failure_;
    }
    if (session != nullptr && should_commit && !failure) {
        Task<SqlRows> committing = control(*session, outer_ ? "RELEASE janus" : "COMMIT");
        co_await committing;
        if (outer_) {
            outer_->put_back(std::move(session));
        }
        co_return;
    }
    if (session != nullptr) {
        Task<> undoing = roll_back(std::move(session));
        co_await undoing;
    }
    if (should_commit) {
        throw failure.value_or(sql_error<SqlError::Rejected>(
            "the transaction was rolled back, because one of its statements has not finished"));
    }
}

// If a statement fails here, the destruction of the session undoes the whole transaction.
Task<> SqlTransaction::roll_back(std::unique_ptr<SqlSession> session)
{
    try {
        Task<SqlRows> undoing = control(*session, outer_ ? "ROLLBACK TO janus" : "ROLLBACK");
        co_await undoing;
        if (outer_) {
            Task<SqlRows> releasing = control(*session, "RELEASE janus");
            co_await releasing;
            outer_->put_back(std::move(session));
        }
    } catch (SqlError const& error) {
        if (outer_) {
            outer_->fail(error);
        }
    }
}

void SqlTransaction::abandon()
{
    std::unique_ptr<SqlSession> session; // is destroyed after the lock is released
    LockGuard const guard(lock_);
    has_ended_ = true;
    session = std::move(session_);
}

bool SqlTransaction::has_ended()
{
    LockGuard const guard(lock_);
    return has_ended_;
}

std::unique_ptr<SqlSession> SqlTransaction::take_session()
{
    LockGuard const guard(lock_);
    if (has_ended_) {
        throw sql_error<SqlError::Rejected>(
            "the transaction has ended; use it only inside its closure");
    }
    if (!failure_ && session_ == nullptr) {
        failure_ = sql_error<SqlError::Rejected>(
            "a transaction runs one statement at a time, but another statement or an inner "
            "transaction has not finished");
    }
    if (failure_) {
        throw *failure_;
    }
    return std::move(session_);
}

void SqlTransaction::put_back(std::unique_ptr<SqlSession> session)
{
    LockGuard const guard(lock_);
    if (!has_ended_) {
        session_ = std::move(session);
    }
}

// -- the open transactions of an actor

namespace {

std::shared_ptr<SqlScope const> innermost_sql_scope()
{
    ColdState const* const cold_state = current_cell().cold_state;
    return cold_state != nullptr
               ? std::static_pointer_cast<SqlScope const>(cold_state->sql_transactions)
               : nullptr;
}

// Returns null if the transaction has ended.
std::shared_ptr<SqlTransaction> open_transaction_of(SqlScope const& scope)
{
    std::shared_ptr<SqlTransaction> transaction = scope.transaction.lock();
    return transaction != nullptr && !transaction->has_ended() ? transaction : nullptr;
}

} // namespace

// A scope is not removed when its transaction ends, because a killed actor runs no code of its own.
void SqlScope::enter(SqlAddress address, std::shared_ptr<SqlTransaction> const& transaction)
{
    std::shared_ptr<SqlScope const> outer = innermost_sql_scope();
    while (outer != nullptr && open_transaction_of(*outer) == nullptr) {
        outer = outer->outer;
    }
    cold_state_of(current_cell()).sql_transactions =
        std::make_shared<SqlScope>(SqlScope{std::move(address), transaction, std::move(outer)});
}

void SqlScope::require_outside(SqlAddress const& address)
{
    for (auto scope = innermost_sql_scope(); scope != nullptr; scope = scope->outer) {
        if (auto const open = scope->address == address ? open_transaction_of(*scope) : nullptr) {
            SqlError const error = sql_error<SqlError::Rejected>(
                "this would run outside the open transaction on the same database; use the "
                "parameter of the transaction's closure instead of the database");
            open->fail(error);
            throw error;
        }
    }
}

} // namespace janus::detail
