#pragma once
// SqlConnection is what an engine implements. See docs/internals/sql.md.

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include <janus/sql.hpp>

namespace janus::detail {

class Poller;
class SqliteConnection;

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

/// `poller` may be null. With `is_store`, the sessions see only the schema of the store.
SqlConnector postgresql_connector(std::string url, SqlOptions options, bool is_store,
                                  std::shared_ptr<Poller> poller);
SqlConnector sqlite_connector(std::string path, SqlOptions options);
/// In a simulation, the database takes its time and its random numbers from the calling node.
SqlConnector memory_connector(bool is_simulated);
/// Makes a database in memory that only `update` can change, which runs before each statement. If
/// `update` throws SqliteError, its next call gets an empty database.
SqlConnector copy_connector(std::function<void(SqliteConnection&)> update, SqlOptions options,
                            bool is_simulated);

} // namespace janus::detail
