// Implements SqlDatabase and the functions that create one. It checks and traces each statement,
// and runs it in its transaction or on a session from the node's pool or stand-in.

#include <janus/sql.hpp>

#include <fmt/format.h>

#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "sql/connection.hpp"
#include "sql/node_databases.hpp"
#include "sql/transaction.hpp"
#include "task/until.hpp"

namespace janus {

using detail::NodeDatabases;
using detail::SqlSession;
using detail::SqlTransaction;

namespace {

// The store creates its views in the background, so the first queries may come too early.
Task<SqlRows> run_before_views_exist(SqlSession& session, SqlStatement statement, Duration timeout)
{
    try {
        Task<SqlRows> running = session.run(statement);
        SqlRows rows = co_await running;
        co_return rows;
    } catch (SqlError const& error) {
        if (!holds<SqlError::Rejected>(error)) {
            throw;
        }
    }
    Task<> waiting = NodeDatabases::of_caller().await_views(timeout);
    co_await waiting;
    Task<SqlRows> repeating = session.run(std::move(statement));
    SqlRows rows = co_await repeating;
    co_return rows;
}

// Runs a statement outside a transaction. The target must outlive the task.
Task<SqlRows> run_alone(detail::SqlTarget const& target, SqlStatement statement)
{
    NodeDatabases& node = NodeDatabases::of_caller();
    std::shared_ptr<detail::SqlSource> const source = node.source_of(target);
    auto acquiring = source->acquire(target.options);
    std::unique_ptr<SqlSession> const session = co_await acquiring;
    Task<SqlRows> running =
        !target.address && node.may_lack_views()
            ? run_before_views_exist(*session, std::move(statement), target.options.timeout)
            : session->run(std::move(statement));
    SqlRows rows = co_await running;
    co_return rows;
}

// The attributes follow OpenTelemetry's semantic conventions for databases. The text is a literal
// of the program, and so holds none of its data.
detail::Span begin_sql_span(std::string_view code)
{
    detail::Span span = detail::begin_wait_span(detail::SpanKind::client);
    if (span) {
        String const operation = detail::first_sql_keyword(code);
        span.set_name(operation.is_empty() ? "sql" : "sql " + operation.to_std());
        span.set("db.operation.name", operation.view());
        span.set("db.query.text", code);
    }
    return span;
}

void end_sql_span(detail::Span& span, SqlError const& error)
{
    if (String const code = error.sqlstate(); !code.is_empty()) {
        span.set("db.response.status_code", code.view());
    }
    detail::end_wait_span(span, case_name(error));
}

// Returns a string that differs for different parameters, and is not meant to be read.
std::string comparable_text(SqlValue const& parameter)
{
    return std::visit(
        []<class T>(T const& value) -> std::string {
            if constexpr (std::is_same_v<T, std::monostate>) {
                return "NULL";
            } else if constexpr (std::is_arithmetic_v<T>) {
                return fmt::format("{}", value);
            } else if constexpr (std::is_same_v<T, SqlValue::Decimal>) {
                return value.digits.to_std();
            } else if constexpr (std::is_same_v<T, SqlValue::Json>) {
                return value.text.to_std();
            } else if constexpr (std::is_same_v<T, Timestamp>) {
                return std::to_string(value.millis());
            } else if constexpr (std::is_same_v<T, SqlValue::Elements>) {
                std::string text;
                for (SqlValue const& element : value) {
                    text += comparable_text(element) + ',';
                }
                return text;
            } else {
                return std::string(value.view());
            }
        },
        parameter.content);
}

void report_to_observer(SqlStatement const& statement)
{
    if (auto* const observer = detail::SendObserver::of_this_turn()) {
        std::string content = statement.code.to_std();
        std::string const first_line = content.substr(0, content.find('\n'));
        for (SqlValue const& parameter : statement.values) {
            content += '\n' + comparable_text(parameter);
        }
        observer->on_request(detail::current_cell(), first_line, content);
    }
}

} // namespace

detail::SqlTarget const& SqlDatabase::target() const
{
    static detail::SqlTarget const without_address{std::string(), {}};
    return target_ != nullptr ? *target_ : without_address;
}

bool SqlDatabase::operator==(SqlDatabase const& other) const
{
    return target().key() == other.target().key() && transaction_ == other.transaction_;
}

Task<SqlRows> SqlDatabase::run(SqlDatabase database, SqlStatement statement)
{
    detail::SqlTarget const& target = database.target();
    detail::Span span = begin_sql_span(statement.code.view());
    try {
        detail::check_sql_statement(statement.code.view(), target.options.read_only);
        if (database.transaction_ == nullptr) {
            detail::SqlScope::require_outside(target.address);
        }
        auto storing = detail::wait_for_earlier_commits();
        co_await storing;
        report_to_observer(statement);
        Task<SqlRows> running = database.transaction_ != nullptr
                                    ? database.transaction_->run(std::move(statement))
                                    : run_alone(target, std::move(statement));
        SqlRows rows = co_await running;
        detail::end_wait_span(span);
        co_return rows;
    } catch (SqlError const& error) {
        if (database.transaction_ != nullptr) {
            database.transaction_->fail(error);
        }
        end_sql_span(span, error);
        throw;
    }
}

SqlTask<std::int64_t> SqlDatabase::execute(SqlText text, List<SqlValue> parameters) const
{
    return count_changes(run(*this, {std::move(text.code), std::move(parameters)}), text.where);
}

bool SqlStatement::operator==(SqlStatement const& other) const
{
    return code == other.code && values == other.values &&
           transaction_number == other.transaction_number;
}

SqlTask<std::int64_t> SqlDatabase::count_changes(Task<SqlRows> running, std::source_location where)
{
    try {
        SqlRows const rows = co_await running;
        co_return rows.table->changed_rows;
    } catch (SqlError const& error) {
        co_return located(error, where);
    }
}

Task<SqlDatabase> SqlDatabase::begin_transaction() const
{
    if (target().options.read_only) {
        throw detail::sql_error<SqlError::Rejected>(
            "a read-only database has no transactions; combine the queries into one statement");
    }
    detail::Span span = begin_sql_span(transaction_ != nullptr ? "SAVEPOINT" : "BEGIN");
    try {
        auto storing = detail::wait_for_earlier_commits();
        co_await storing;
        SqlDatabase inner(target_);
        if (transaction_ != nullptr) {
            inner.transaction_ = std::make_shared<SqlTransaction>(transaction_);
        } else {
            detail::SqlScope::require_outside(target().address);
            NodeDatabases& node = NodeDatabases::of_caller();
            std::shared_ptr<detail::SqlSource> const source = node.source_of(target());
            auto acquiring = source->acquire(target().options);
            std::unique_ptr<SqlSession> session = co_await acquiring;
            inner.transaction_ = std::make_shared<SqlTransaction>(
                std::move(session), node.stand_ins().number_transaction());
        }
        Task<> beginning = inner.transaction_->begin();
        co_await beginning;
        detail::SqlScope::enter(target().address, inner.transaction_);
        detail::end_wait_span(span);
        co_return inner;
    } catch (SqlError const& error) {
        end_sql_span(span, error);
        throw;
    }
}

Task<> SqlDatabase::end_transaction(bool should_commit) const
{
    detail::Span span = begin_sql_span(should_commit ? "COMMIT" : "ROLLBACK");
    try {
        Task<> ending = transaction_->end(should_commit);
        co_await ending;
        detail::end_wait_span(span);
    } catch (SqlError const& error) {
        end_sql_span(span, error);
        throw;
    }
}

SqlDatabase::RollbackGuard::~RollbackGuard()
{
    inner.transaction_->abandon();
}

SqlTask<Unit> SqlDatabase::read_rows(Task<SqlRows> running, RowSink sink,
                                     std::source_location where)
{
    constexpr std::size_t rows_per_step = 16; // about as much work as a message
    try {
        SqlRows const result = co_await running;
        detail::SqlRowReader reader(*result.table);
        for (std::size_t row = 0; row < result.table->row_count && (sink.takes_all || row == 0);
             ++row) {
            sink.add(sink.rows, reader, row);
            if ((row + 1) % rows_per_step == 0) {
                auto yielding =
                    detail::until([] { return true; }, detail::no_deadline, detail::WaitsFor::io);
                co_await yielding;
            }
        }
        co_return Unit{};
    } catch (SqlError const& error) {
        co_return located(error, where);
    }
}

Failure<SqlError> SqlDatabase::located(SqlError error, std::source_location where)
{
    std::string_view const path = where.file_name();
    std::string const place = fmt::format("{}:{}", path.substr(path.rfind('/') + 1), where.line());
    return {detail::in_sql_context(place, std::move(error)), where};
}

SqlDatabase sql_database(String const& address, SqlOptions options)
{
    // An overflow of a deadline on a connection's thread would end the process.
    options.timeout = clamped_milliseconds(options.timeout.millis());
    return SqlDatabase(
        std::make_shared<detail::SqlTarget>(detail::SqlTarget{address.to_std(), options}));
}

SqlDatabase sql_views(SqlOptions options)
{
    options.timeout = clamped_milliseconds(options.timeout.millis());
    options.connections = 2; // leaves the server's other connections and cores to the store
    options.read_only = true;
    return SqlDatabase(
        std::make_shared<detail::SqlTarget>(detail::SqlTarget{std::nullopt, options}));
}

void sql_stand_in(SqlDatabase const& database, SqlStandIn stand_in)
{
    NodeDatabases::of_caller().stand_ins().set(database.target().address,
                                               detail::source_of_stand_in(std::move(stand_in)));
}

void sql_stand_in_memory(SqlDatabase const& database)
{
    NodeDatabases& node = NodeDatabases::of_caller();
    node.stand_ins().set(database.target().address, node.make_memory_pool());
}

} // namespace janus
