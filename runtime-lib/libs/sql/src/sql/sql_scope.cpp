#include "sql/sql_scope.hpp"

#include <janus/detail/scheduler/current.hpp>

#include "actor/cold_state.hpp"
#include "sql/errors.hpp"

namespace janus::detail {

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
