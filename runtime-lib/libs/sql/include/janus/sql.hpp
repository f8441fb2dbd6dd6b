#pragma once
// SQL statements for PostgreSQL and SQLite: Janus's `std.sql`. Await the tasks in an actor, a task
// or `main`. Any thread may copy the values.

#include <memory>
#include <source_location>

#include <janus/detail/sql/sql_error.hpp>
#include <janus/detail/sql/sql_table.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/result.hpp>
#include <janus/task.hpp>
#include <janus/values/language/function.hpp>

#ifdef JANUS_HAS_SQL
#define JANUS_NEEDS_SQL
#else
#define JANUS_NEEDS_SQL JANUS_ABSENT("sql")
#endif

namespace janus {

/// A task that yields a `T` or an `SqlError`.
template <class T> using SqlTask = Task<Result<T, SqlError>>;

/// The text of one statement. Janus code can make it only from literals.
struct SqlText {
    SqlText() = default;
    /// Wraps `literal`, which must not contain any input of the program.
    explicit SqlText(String literal, std::source_location place = std::source_location::current())
        : code(std::move(literal)), where(place)
    {}

    /// Returns the text that `println` shows.
    String to_text() const { return code; }
    friend bool operator==(SqlText const& a, SqlText const& b) { return a.code == b.code; }

    String code;                ///< The statement, with `$1`, `$2` and so on for its parameters.
    std::source_location where; ///< The place that errors name.
};

/// A statement with its parameters, as a stand-in receives it.
struct SqlStatement {
    /// Returns the text, as the program has written it.
    String text() const { return code; }
    /// Returns a number that identifies the statement's transaction, or 0 outside a transaction.
    std::int64_t transaction() const { return transaction_number; }
    /// Returns the parameter `$number`. Panics if there is none, or if it is not a `T`.
    template <class T>
    T parameter(std::int64_t number,
                std::source_location where = std::source_location::current()) const
    {
        T made{};
        if (number < 1 || number > values.len() ||
            !detail::try_read_sql(values[number - 1], made)) {
            refuse_parameter(number, detail::sql_type_name(made), where);
        }
        return made;
    }
    /// Returns the text that `println` shows, which omits the parameters.
    String to_text() const { return code; }
    bool operator==(SqlStatement const& other) const;

    String code;                         ///< The result of `text`.
    List<SqlValue> values = {};          ///< The parameters.
    std::int64_t transaction_number = 0; ///< The result of `transaction`.
    /// Returns whether the caller reads times or floats. It is null if the caller reads no rows.
    bool (*reads_formatted_values)() = nullptr;

private:
    [[noreturn]] void refuse_parameter(std::int64_t number, String const& type,
                                       std::source_location where) const;
};

/// The result of a statement, as a stand-in returns it.
struct SqlRows {
    /// Returns the text that `println` shows.
    String to_text() const { return "sql.Rows"; }
    friend bool operator==(SqlRows const&, SqlRows const&) = default;

    std::shared_ptr<detail::SqlTable const> table; ///< Used by the runtime.
};

/// The limits of a database's pool.
struct SqlOptions {
    /// The largest number of connections of one node.
    std::int64_t connections = 10;
    /// Limits each statement, and separately its wait for a connection.
    Duration timeout = seconds(5);
    /// Allows only queries, and accepts a standby of PostgreSQL.
    bool read_only = false;
    /// A time as an SQLite database has it, such as "2026-12-25T10:30:00.000Z". Parameters then get
    /// that form, instead of SQLite's own.
    String times = {};
};

namespace detail {
struct SqlTarget;
class SqlTransaction;
} // namespace detail

/// Names a database, or a transaction in one. Equal values share a pool on each node.
class SqlDatabase {
public:
    /// Creates a value whose statements fail with `Rejected`.
    SqlDatabase() = default;

    /// Runs a statement and yields its rows. The fields of a struct `T` take the columns of their
    /// names, a tuple takes all columns in order, and any other `T` takes the only column.
    template <class T> SqlTask<List<T>> query(SqlText text, List<SqlValue> parameters = {}) const
    {
        return decode<T, List<T>>(run(*this, {std::move(text.code), std::move(parameters), 0,
                                              &detail::has_formatted_sql_column<T>}),
                                  text.where);
    }
    /// Works like `query`, but yields only the first row, or null if there is none.
    template <class T> SqlTask<Option<T>> first(SqlText text, List<SqlValue> parameters = {}) const
    {
        return decode<T, Option<T>>(run(*this, {std::move(text.code), std::move(parameters), 0,
                                                &detail::has_formatted_sql_column<T>}),
                                    text.where);
    }
    /// Runs a statement, and yields the number of rows that it has changed or selected.
    SqlTask<std::int64_t> execute(SqlText text, List<SqlValue> parameters = {}) const;
    /// Calls `body` with a new transaction, or with a savepoint if this value is a transaction.
    /// Commits if `body` and all its statements succeed, and rolls back in every other case.
    /// Meanwhile `body` and its tasks can use the database only through that transaction.
    template <class T>
    Task<Result<T, Error>> transaction(
        Function<Task<Result<T, Error>>(SqlDatabase)> body,
        std::source_location where = std::source_location::current()) const
    {
        return transact<T>(*this, std::move(body), where);
    }

    /// Returns the text that `println` shows. It omits the address, which may contain a password.
    String to_text() const { return "sql.Database"; }
    bool operator==(SqlDatabase const& other) const;

    /// Used by the runtime.
    explicit SqlDatabase(std::shared_ptr<detail::SqlTarget const> target)
        : target_(std::move(target))
    {}
    /// Used by the runtime.
    detail::SqlTarget const& target() const;

private:
    // Rolls a transaction back without waiting, unless it has ended.
    struct RollbackGuard {
        ~RollbackGuard();
        SqlDatabase const& inner;
    };

    // These three throw SqlError.
    static Task<SqlRows> run(SqlDatabase database, SqlStatement statement);
    Task<SqlDatabase> begin_transaction() const;
    Task<> end_transaction(bool should_commit) const;

    static Failure<SqlError> located(SqlError error, std::source_location where);
    static SqlTask<std::int64_t> count_changes(Task<SqlRows> running, std::source_location where);

    // Where the rows of a statement go.
    struct RowSink {
        void* rows;
        void (*add)(void* rows, detail::SqlRowReader& reader, std::size_t row);
        bool takes_all; // otherwise only the first row
    };
    static SqlTask<Unit> read_rows(Task<SqlRows> running, RowSink sink, std::source_location where);

    template <class T, class Rows>
    static void add_row(void* rows, detail::SqlRowReader& reader, std::size_t row)
    {
        if constexpr (detail::ListShape<Rows>) {
            static_cast<Rows*>(rows)->push(reader.read<T>(row));
        } else {
            static_cast<Rows*>(rows)->emplace(reader.read<T>(row));
        }
    }

    template <class T, class Rows>
    static SqlTask<Rows> decode(Task<SqlRows> running, std::source_location where)
    {
        Rows rows;
        SqlTask<Unit> reading = read_rows(
            std::move(running), {&rows, &add_row<T, Rows>, detail::ListShape<Rows>}, where);
        Result<Unit, SqlError> const outcome = co_await reading;
        if (outcome.is_error()) {
            co_return outcome.failure();
        }
        co_return std::move(rows);
    }

    // Nothing waits after a panic, because a grain would commit its half-changed state meanwhile.
    template <class T>
    static Task<Result<T, Error>> transact(SqlDatabase outer,
                                           Function<Task<Result<T, Error>>(SqlDatabase)> body,
                                           std::source_location where)
    {
        try {
            Task<SqlDatabase> beginning = outer.begin_transaction();
            SqlDatabase const inner = co_await beginning;
            RollbackGuard const guard{inner};
            auto working = body(inner);
            Result<T, Error> result = co_await working;
            Task<> ending = inner.end_transaction(result.is_ok());
            co_await ending;
            co_return std::move(result);
        } catch (SqlError const& error) {
            co_return located(error, where);
        }
    }

    std::shared_ptr<detail::SqlTarget const> target_;
    std::shared_ptr<detail::SqlTransaction> transaction_; // null outside a transaction
};

/// Names a database by a `postgresql://` URL, the path of an SQLite file, or "memory". It does not
/// connect, so the first statement reports an invalid address.
JANUS_NEEDS_SQL SqlDatabase sql_database(String const& address, SqlOptions options = {});
/// Names the store of the calling node, for reading its `@view`s. Only `options.timeout` is used.
JANUS_NEEDS_SQL SqlDatabase sql_views(SqlOptions options = {});

/// A function that runs instead of a database, in the actor that has issued the statement.
using SqlStandIn = Function<Task<Result<SqlRows, Error>>(SqlStatement)>;

/// Passes all later statements for the address of `database` to `stand_in`, on this node and on all
/// other nodes of its simulation.
JANUS_NEEDS_SQL void sql_stand_in(SqlDatabase const& database, SqlStandIn stand_in);
/// Works like `sql_stand_in`, but passes the statements to an empty SQLite database in memory.
JANUS_NEEDS_SQL void sql_stand_in_memory(SqlDatabase const& database);
/// Returns the result of a statement that has changed `count` rows and returns none.
JANUS_NEEDS_SQL SqlRows sql_changed(std::int64_t count);

/// Returns the result of a statement that has selected `rows`.
template <class T> SqlRows sql_rows(List<T> const& rows)
{
    auto const table = std::make_shared<detail::SqlValueTable>();
    for (T row : rows) {
        detail::for_each_sql_column(row, [&](std::string_view name, auto const& part) {
            if (table->row_count == 0) {
                table->names.emplace_back(name);
            }
            table->values.push_back(janus::sql_value(part));
        });
        ++table->row_count;
    }
    table->column_count = table->names.size();
    table->changed_rows = rows.len();
    return {table};
}

} // namespace janus
