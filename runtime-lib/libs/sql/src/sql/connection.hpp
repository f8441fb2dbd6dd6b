#pragma once
// What the engines of `std.sql` implement, and the errors and rules that they share. See
// docs/internals/sql.md.

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include <janus/detail/sql/sql_error.hpp>
#include <janus/sql.hpp>
#include <janus/string.hpp>

namespace janus::detail {

class Poller;
class SqliteConnection;

/// Makes an error. This component throws its errors until a public function returns one.
template <class Case, class... Arguments>
SqlError sql_error(fmt::format_string<Arguments...> format, Arguments&&... arguments)
{
    return {Case{fmt::format(format, std::forward<Arguments>(arguments)...)}};
}

/// Returns the same case, with `context` and a colon before its message.
SqlError in_sql_context(std::string_view context, SqlError error);

/// Returns the error for a statement whose reply was lost. Only a statement that may commit has an
/// unknown outcome.
SqlError lost_sql_reply(bool may_commit, std::string_view cause);

/// Returns whether running the statement can make changes permanent.
inline bool may_commit(SqlStatement const& statement, SqlOptions const& options)
{
    return !options.read_only && (statement.transaction_number == 0 || statement.code == "COMMIT");
}

/// The exclusive use of a connection, or of a stand-in. Destroying a session abandons its statement
/// and rolls its transaction back, without waiting.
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

/// What a connection reports about one statement.
struct SqlOutcome {
    Result<SqlRows, SqlError> result;
    bool is_in_transaction = false; ///< The state of the connection after the statement.
};

/// One connection of a pool. It runs one statement at a time. The methods that block are called on
/// a thread that belongs to the connection, and the others on any thread.
class SqlConnection {
public:
    using Done = std::function<void(SqlOutcome)>;

    virtual ~SqlConnection() = default;

    /// Returns false before `open`, and once the connection is known to be lost.
    virtual bool is_open() = 0;
    /// Blocks until it has connected. Throws SqlError.
    virtual void open() = 0;
    /// Begins a statement without blocking. Returns whether `finish` must be called.
    [[nodiscard]] virtual bool start(SqlStatement statement, Done done) = 0;
    /// Blocks until the statement has ended, or `is_abandoned` is set.
    virtual void finish() = 0;
    /// Blocks until no statement runs and no transaction is open. It may close the connection.
    virtual void reset() = 0;

    /// Is set from the moment at which the user of the connection has gone until `reset` is called.
    std::atomic<bool> is_abandoned{false};
    /// Is set before `start`. Users with different options share a database in memory.
    SqlOptions user_options;
};

/// Makes a connection that is not open yet.
using SqlConnector = std::function<std::shared_ptr<SqlConnection>()>;

/// Connects to PostgreSQL. `poller` may be null. With `is_store`, the sessions see only the schema
/// of the store.
SqlConnector postgresql_connector(std::string url, SqlOptions options, bool is_store,
                                  std::shared_ptr<Poller> poller);
/// Opens an SQLite file.
SqlConnector sqlite_connector(std::string path, SqlOptions options);
/// Gives each connection an empty SQLite database in memory. In a simulation, the database takes
/// its time and its random numbers from the calling node.
SqlConnector memory_connector(bool is_simulated);
/// Makes a database in memory that only `update` can change, which runs before each statement. If
/// `update` throws SqliteError, its next call gets an empty database.
SqlConnector copy_connector(std::function<void(SqliteConnection&)> update, SqlOptions options,
                            bool is_simulated);

// -- the statements that a program must not run on a connection which it shares with others

/// Throws `SqlError::Rejected` if the statement is empty, controls a transaction or changes the
/// session. With `is_read_only`, it also throws unless the statement begins like a query.
void check_sql_statement(std::string_view text, bool is_read_only);

/// Returns whether the statement begins like one that selects, inserts, updates or deletes rows.
bool is_sql_data_statement(std::string_view text);

/// Returns the first word of the statement in upper case, or an empty string.
String first_sql_keyword(std::string_view text);

/// Returns the text from its first token on, without spaces, semicolons and comments before it.
std::string_view skip_sql_spaces(std::string_view text);

} // namespace janus::detail
