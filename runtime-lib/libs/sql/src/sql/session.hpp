#pragma once
// SqlSession is the exclusive use of a connection, or of a stand-in.

#include <memory>

#include <janus/sql.hpp>

namespace janus::detail {

/// Destroying a session abandons its statement and rolls its transaction back, without waiting.
class SqlSession {
public:
    virtual ~SqlSession() = default;
    /// Runs a statement. Throws SqlError and Cancelled. The session must outlive the task.
    virtual Task<SqlRows> run(SqlStatement statement) = 0;
};

/// A pool or a stand-in. Any thread may use it.
class SqlSource : public std::enable_shared_from_this<SqlSource> {
public:
    virtual ~SqlSource() = default;
    /// Waits for a session. Throws SqlError and Cancelled. The source must outlive the task.
    virtual Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) = 0;
};

/// Returns the error for a statement whose reply was lost. Only a statement that may commit has an
/// unknown outcome.
SqlError lost_sql_reply(bool may_commit, std::string_view cause);

inline bool may_commit(SqlStatement const& statement, SqlOptions const& options)
{
    return !options.read_only && (statement.transaction_number == 0 || statement.code == "COMMIT");
}

} // namespace janus::detail
