// A connection to an SQLite database, whose statements block only the connection's thread.
// SqliteClient runs them with a timeout, and SqliteSession keeps the users of one connection apart.

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <unordered_map>

#include <sqlite3.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/string.hpp>

#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "seams/threads.hpp"
#include "sql/connection.hpp"
#include "sql/movable_call.hpp"
#include "sql/sqlite_values.hpp"
#include "sql/values.hpp"
#include "sqlite/store_file.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

namespace {

// -- keeping the users of a connection apart

constexpr std::int64_t no_inserted_row = INT64_MIN;

bool is_harmless_pragma(String const& name, char const* value, bool is_read_only)
{
    auto const is_among = [&](std::initializer_list<std::string_view> names) {
        return std::ranges::count(names, name.view()) != 0;
    };
    if (value == nullptr || name.ends_with("info") || name.ends_with("_list") ||
        name.ends_with("_check")) {
        return true;
    }
    // These concern the file, or end with the transaction.
    return !is_read_only &&
           (is_among({"application_id", "auto_vacuum", "defer_foreign_keys", "incremental_vacuum",
                      "optimize", "user_version", "wal_checkpoint"}) ||
            (name == "journal_mode" && String(value).eq_ignore_ascii_case("wal")));
}

// Some pragmas take effect while they are prepared, even after EXPLAIN.
template <bool is_read_only>
int authorize_statement(void*, int action, char const* name, char const* value,
                        char const* database, char const*)
{
    bool const is_temporary =
        action == SQLITE_CREATE_TEMP_TRIGGER ||
        (action == SQLITE_INSERT && database != nullptr && std::string_view(database) == "temp");
    return is_temporary ||
                   (action == SQLITE_PRAGMA &&
                    !is_harmless_pragma(String(name).to_ascii_lowercase(), value, is_read_only))
               ? SQLITE_DENY
               : SQLITE_OK;
}

void report_on_session(sqlite3_context* call, bool is_known, std::int64_t value)
{
    if (is_known) {
        return sqlite3_result_int64(call, value);
    }
    sqlite3_result_error(call,
                         "last_insert_rowid() and changes() know only the earlier statements of "
                         "their transaction; use RETURNING, or the result of `execute`",
                         -1);
}

// The users of a pool share its connections, and SQLite cannot clean one. SqliteSession therefore
// keeps a user from leaving state in a connection, and from reading what an earlier user has left.
// A session is a transaction, or one statement outside of any. Only the running statement uses
// this object, which must outlive the connection.
class SqliteSession {
public:
    // Replaces the functions that report on earlier statements, such as `last_insert_rowid`.
    void install(sqlite3* connection)
    {
        auto const last_row = [](sqlite3_context* call, int, sqlite3_value**) {
            std::int64_t const row = sqlite3_last_insert_rowid(sqlite3_context_db_handle(call));
            report_on_session(call, row != no_inserted_row, row);
        };
        auto const changes = [](sqlite3_context* call, int, sqlite3_value**) {
            auto const& self = *static_cast<SqliteSession*>(sqlite3_user_data(call));
            sqlite3* const handle = sqlite3_context_db_handle(call);
            bool const has_changes = sqlite3_total_changes64(handle) != self.changes_at_begin_;
            report_on_session(call, has_changes || !self.is_first_statement_,
                              has_changes ? sqlite3_changes64(handle) : 0);
        };
        auto const total = [](sqlite3_context* call, int, sqlite3_value**) {
            auto const& self = *static_cast<SqliteSession*>(sqlite3_user_data(call));
            std::int64_t const count =
                sqlite3_total_changes64(sqlite3_context_db_handle(call)) - self.changes_at_begin_;
            report_on_session(call, count != 0 || !self.is_first_statement_, count);
        };
        auto const replace = [&](char const* name,
                                 void (*body)(sqlite3_context*, int, sqlite3_value**)) {
            sqlite3_create_function(connection, name, 0, SQLITE_UTF8 | SQLITE_INNOCUOUS, this, body,
                                    nullptr, nullptr);
        };
        replace("last_insert_rowid", last_row);
        replace("changes", changes);
        replace("total_changes", total);
    }

    // Refuses temporary tables and the pragmas that change a connection. With `is_read_only`, it
    // refuses all pragmas that change something.
    static void restrict_statements(sqlite3* connection, bool is_read_only)
    {
        sqlite3_set_authorizer(
            connection, is_read_only ? &authorize_statement<true> : &authorize_statement<false>,
            nullptr);
    }

    // Call it before each statement of the program.
    void begin_statement(sqlite3* connection)
    {
        is_first_statement_ = sqlite3_get_autocommit(connection) != 0;
        if (is_first_statement_) {
            sqlite3_set_last_insert_rowid(connection, no_inserted_row);
            changes_at_begin_ = sqlite3_total_changes64(connection);
        }
    }

private:
    std::int64_t changes_at_begin_ = 0;
    bool is_first_statement_ = true;
};

// -- the connection

// The timeout is checked after this many instructions of SQLite's virtual machine.
constexpr int sqlite_steps_per_check = 10'000;
// About the time of those steps. A simulation counts it instead of reading the real clock.
constexpr Duration sqlite_time_per_check = microseconds(200);

// What the connections of one pool share.
struct SqliteFile {
    std::string path;
    SqlOptions options;
    bool is_simulated = false;
    std::function<void(SqliteConnection&)> update = {}; // see `copy_connector`
    Lock opening = {}; // SQLite refuses one of two connections that switch to WAL mode together
};

// Returns the name of a VFS whose clock is that of the calling actor's node.
char const* simulated_sqlite_vfs()
{
    static sqlite3_vfs vfs = [] {
        sqlite3_vfs made = *sqlite3_vfs_find(nullptr);
        made.zName = "janus-simulated";
        made.xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64* julian_ms) {
            constexpr std::int64_t julian_ms_of_1970 = 210'866'760'000'000;
            *julian_ms = julian_ms_of_1970 +
                         nanoseconds(current_cell().runtime->clock().wall_nanoseconds()).millis();
            return SQLITE_OK;
        };
        return made;
    }();
    sqlite3_vfs_register(&vfs, 0);
    return vfs.zName;
}

// Makes `random` and `randomblob` use the calling actor's node, and forbids the use of files, so
// that a database in memory depends only on the seed of a simulation.
void isolate_sqlite(sqlite3* connection)
{
    auto const number = [](sqlite3_context* call, int, sqlite3_value**) {
        sqlite3_result_int64(call,
                             static_cast<std::int64_t>(current_cell().runtime->random().next()));
    };
    auto const blob = [](sqlite3_context* call, int, sqlite3_value** arguments) {
        std::string bytes(static_cast<std::size_t>(std::max(sqlite3_value_int(arguments[0]), 1)),
                          0);
        for (char& byte : bytes) {
            byte = static_cast<char>(current_cell().runtime->random().next());
        }
        sqlite3_result_blob64(call, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
    };
    constexpr int flags = SQLITE_UTF8 | SQLITE_INNOCUOUS;
    sqlite3_create_function(connection, "random", 0, flags, nullptr, number, nullptr, nullptr);
    sqlite3_create_function(connection, "randomblob", 1, flags, nullptr, blob, nullptr, nullptr);
    sqlite3_limit(connection, SQLITE_LIMIT_ATTACHED, 0); // also prevents VACUUM INTO
}

class SqliteClient final : public SqlConnection {
public:
    explicit SqliteClient(std::shared_ptr<SqliteFile> file) : file_(std::move(file))
    {
        user_options = file_->options;
    }

    bool is_open() override { return connection_.has_value(); }

    void open() override
    try {
        LockGuard const guard(file_->opening);
        if (std::error_code ignored; file_->options.read_only && file_->path != ":memory:" &&
                                     !std::filesystem::exists(file_->path, ignored)) {
            throw SqliteError(SQLITE_CANTOPEN, "the file does not exist");
        }
        connection_.emplace(file_->path,
                            file_->is_simulated ? simulated_sqlite_vfs() : worker_leaving_vfs());
        restart_timeout();
        install_handlers();
        // Otherwise a misspelt name in double quotes is taken for a string.
        sqlite3_db_config(handle(), SQLITE_DBCONFIG_DQS_DML, 0, nullptr);
        session_.install(handle());
        is_store_ = file_->update != nullptr ||
                    connection_->number("PRAGMA application_id") == sqlite_application_id;
        if (file_->options.read_only) {
            restrict_to_queries();
        } else {
            prepare_for_writing();
        }
        if (file_->is_simulated) {
            isolate_sqlite(handle());
        }
    } catch (SqliteError const& error) {
        connection_.reset();
        throw sql_error<SqlError::Unavailable>("cannot open '{}': {}", file_->path, error.what());
    }

    bool start(SqlStatement statement, Done done) override
    {
        statement_ = std::move(statement);
        done_ = std::move(done);
        if (file_->is_simulated || file_->update || !call_.try_on_worker()) {
            return true;
        }
        report_outcome();
        return false;
    }

    void finish() override
    {
        if (!file_->update || try_update()) {
            call_.finish();
            report_outcome();
        }
    }

    void reset() override
    {
        restart_timeout();
        if (connection_ && connection_->in_transaction() && !connection_->try_run("ROLLBACK")) {
            prepared_.clear();
            connection_.reset();
        }
    }

private:
    using Prepared = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

    sqlite3* handle() const { return connection_->handle(); }
    Duration now() const { return file_->is_simulated ? counted_time_ : time_since_boot(); }
    bool must_end() const { return is_abandoned || now() >= deadline_; }
    static void nap()
    {
        MovableCall::leave_worker();
        EventCount().sleep_for(0, milliseconds(1).micros());
    }

    void report_outcome()
    {
        SqlOutcome outcome{std::move(*result_), connection_->in_transaction()};
        statement_ = {};
        std::exchange(done_, nullptr)(std::move(outcome));
    }

    void restart_timeout()
    {
        deadline_ = now() + user_options.timeout;
        is_committing_ = false;
    }

    // SQLite may call the progress handler after a commit, and would then report that commit as
    // interrupted.
    void install_handlers()
    {
        auto const on_progress = [](void* client) {
            auto& self = *static_cast<SqliteClient*>(client);
            MovableCall::leave_worker();
            self.counted_time_ += sqlite_time_per_check;
            return !self.is_committing_ && self.must_end() ? 1 : 0;
        };
        auto const on_commit = [](void* client) {
            static_cast<SqliteClient*>(client)->is_committing_ = true;
            return 0;
        };
        auto const on_busy = [](void* client, int) {
            nap();
            return static_cast<SqliteClient*>(client)->must_end() ? 0 : 1;
        };
        sqlite3_progress_handler(handle(), sqlite_steps_per_check, on_progress, this);
        sqlite3_commit_hook(handle(), on_commit, this);
        sqlite3_busy_handler(handle(), on_busy, this);
    }

    void restrict_to_queries()
    {
        connection_->forbid_changes();
        SqliteSession::restrict_statements(handle(), /*is_read_only=*/true);
    }

    // The update does not count towards the timeout of the statement. Returns false if it has
    // failed, and the statement with it.
    bool try_update()
    try {
        sqlite3_set_authorizer(handle(), nullptr, nullptr);
        sqlite3_progress_handler(handle(), 0, nullptr, nullptr);
        connection_->allow_changes();
        file_->update(*connection_);
        install_handlers();
        restrict_to_queries();
        return true;
    } catch (std::exception const& error) {
        prepared_.clear();
        connection_.reset();
        std::exchange(done_, nullptr)({lost_sql_reply(/*may_commit=*/false, error.what())});
        return false;
    }

    void prepare_for_writing()
    {
        if (is_store_) {
            throw SqliteError(SQLITE_PERM, "it is a store of grains, which a writer would stall; "
                                           "use `sql.views()`, or `read_only: true`");
        }
        if (connection_->number("PRAGMA page_count") == 0) {
            connection_->try_run("PRAGMA journal_mode=WAL"); // another process may be doing so
        }
        connection_->run("PRAGMA foreign_keys=ON; PRAGMA synchronous=FULL; PRAGMA fullfsync=ON");
        SqliteSession::restrict_statements(handle(), /*is_read_only=*/false);
    }

    // A writer can reuse the write-ahead log only after a checkpoint that no reader has held back.
    // Queries without a pause between them would therefore make the log grow without limit.
    void let_log_restart()
    {
        constexpr std::uintmax_t large_log_bytes = 8 << 20; // twice the usual size
        constexpr int usual_frames = 1'000; // SQLite's default for automatic checkpoints
        std::error_code error;
        std::uintmax_t const size = std::filesystem::file_size(
            fmt::format("{}-wal", sqlite3_db_filename(handle(), "main")), error);
        if (error || size < large_log_bytes || std::exchange(log_bytes_, size) == size) {
            return;
        }
        for (Duration const end = now() + divide(user_options.timeout, 4);
             now() < end && !is_abandoned; nap()) {
            int frames = 0;
            int copied = 0;
            if (sqlite3_wal_checkpoint_v2(handle(), "main", SQLITE_CHECKPOINT_PASSIVE, &frames,
                                          &copied) != SQLITE_BUSY &&
                (frames == copied || frames < usual_frames)) {
                return;
            }
        }
    }

    Prepared compile(std::string const& code)
    {
        sqlite3_stmt* made = nullptr;
        char const* rest = nullptr;
        if (sqlite3_prepare_v3(handle(), code.c_str(), -1, SQLITE_PREPARE_PERSISTENT, &made,
                               &rest) != SQLITE_OK) {
            throw last_error();
        }
        Prepared owned(made, &sqlite3_finalize);
        if (!skip_sql_spaces(rest).empty()) {
            throw sql_error<SqlError::Rejected>(
                "the text has several statements; run each by itself");
        }
        return owned;
    }

    sqlite3_stmt* prepare(String const& code)
    {
        if (auto const known = prepared_.find(code); known != prepared_.end()) {
            return known->second.get();
        }
        // A transaction that begins as a reader would fail at its first write instead of waiting.
        Prepared made = compile(code == "BEGIN" ? "BEGIN IMMEDIATE" : code.to_std());
        return prepared_.emplace(code, std::move(made)).first->second.get();
    }

    // The result resets the statement when it is destroyed.
    Prepared use(String const& code)
    {
        return {prepare(code), [](sqlite3_stmt* ended) {
                    sqlite3_reset(ended);
                    return sqlite3_clear_bindings(ended);
                }};
    }

    Result<SqlRows, SqlError> try_run()
    try {
        restart_timeout();
        if (file_->options.read_only && !file_->is_simulated) {
            let_log_restart();
        }
        session_.begin_statement(handle());
        Prepared const running = use(statement_.code);
        if (user_options.read_only && !file_->options.read_only &&
            sqlite3_stmt_readonly(running.get()) == 0 &&
            sqlite3_stmt_isexplain(running.get()) == 0) {
            throw sql_error<SqlError::Rejected>(
                "the database is read-only, so it cannot run a statement that writes");
        }
        std::string_view const times = user_options.times.view();
        bind_sqlite_parameters(running.get(), statement_.values, times);
        if (std::ranges::any_of(statement_.values, &holds_sql_time) &&
            !checked_for_times_.contains({statement_.code, user_options.times}) &&
            require_one_form_of_times(running.get(), statement_.values, times)) {
            checked_for_times_.emplace(statement_.code, user_options.times);
        }
        // With the conflict clause FAIL, SQLite would commit the rows before the one that fails.
        // After an error, the pool rolls this transaction back.
        bool const needs_transaction = !connection_->in_transaction() &&
                                       !file_->options.read_only &&
                                       sqlite3_stmt_readonly(running.get()) == 0 &&
                                       is_sql_data_statement(statement_.code.view());
        if (needs_transaction) {
            read_rows(use("BEGIN").get());
        }
        SqlRows rows = read_rows(running.get());
        if (needs_transaction) {
            read_rows(use("COMMIT").get());
        }
        return rows;
    } catch (SqlError const& error) {
        return error;
    } catch (std::bad_alloc const&) {
        return lost_sql_reply(is_committing_, "the result does not fit into memory");
    }

    SqlRows read_rows(sqlite3_stmt* running)
    {
        auto const table = std::make_shared<SqlValueTable>();
        std::int64_t const changes_before = sqlite3_total_changes64(handle());
        int code = sqlite3_step(running);
        // The first step prepares the statement again if the schema has changed.
        int const columns = sqlite3_column_count(running);
        for (; code == SQLITE_ROW; code = sqlite3_step(running)) {
            for (int column = 0; column < columns; ++column) {
                table->values.push_back(sqlite_column(running, column));
            }
            ++table->row_count;
        }
        if (code != SQLITE_DONE) {
            throw last_error();
        }
        for (int column = 0; column < columns; ++column) {
            table->names.emplace_back(sqlite3_column_name(running, column));
        }
        table->column_count = table->names.size();
        table->changed_rows = sqlite3_total_changes64(handle()) != changes_before
                                  ? sqlite3_changes64(handle())
                                  : static_cast<std::int64_t>(table->row_count);
        return {table};
    }

    SqlError last_error() const
    {
        int const code = sqlite3_extended_errcode(handle());
        String const message = sqlite3_errmsg(handle());
        switch (code & 0xFF) { // the low byte of an extended code is its primary code
        case SQLITE_CONSTRAINT:
            return sqlite_violation(handle());
        case SQLITE_AUTH:
            return sql_error<SqlError::Rejected>(
                "a temporary table or this pragma would change one connection for all users of the "
                "pool");
        case SQLITE_INTERRUPT:
            return sql_error<SqlError::Timeout>("the statement has taken more than {} ms",
                                                user_options.timeout.millis());
        case SQLITE_BUSY:
            return sql_error<SqlError::Timeout>("another transaction keeps '{}' locked",
                                                file_->path);
        case SQLITE_IOERR:
        case SQLITE_FULL:
        case SQLITE_NOMEM:
        case SQLITE_CORRUPT:
        case SQLITE_NOTADB:
        case SQLITE_CANTOPEN:
            return lost_sql_reply(is_committing_,
                                  fmt::format("'{}': {}", file_->path, message.view()));
        default:
            return {SqlError::Rejected{without_sql_parameters(message, statement_.values)}};
        }
    }

    std::shared_ptr<SqliteFile> const file_;
    SqlStatement statement_;
    Done done_;
    std::optional<Result<SqlRows, SqlError>> result_;
    MovableCall call_{[this] { result_.emplace(try_run()); }};
    Duration deadline_;
    Duration counted_time_;
    bool is_committing_ = false;
    bool is_store_ = false;
    std::uintmax_t log_bytes_ = 0; // the size at which `let_log_restart` has last acted
    SqliteSession session_;
    std::optional<SqliteConnection> connection_;
    // The keys are the texts of statements, of which a program has a fixed number.
    std::unordered_map<String, Prepared> prepared_;
    std::set<std::pair<String, String>> checked_for_times_; // with the option `times`
};

SqlConnector connector_of(std::shared_ptr<SqliteFile> file)
{
    return [file] { return std::make_shared<SqliteClient>(file); };
}

} // namespace

SqlConnector sqlite_connector(std::string path, SqlOptions options)
{
    return connector_of(std::shared_ptr<SqliteFile>(new SqliteFile{std::move(path), options}));
}

SqlConnector copy_connector(std::function<void(SqliteConnection&)> update, SqlOptions options,
                            bool is_simulated)
{
    return connector_of(std::shared_ptr<SqliteFile>(
        new SqliteFile{":memory:", options, is_simulated, std::move(update)}));
}

SqlConnector memory_connector(bool is_simulated)
{
    return connector_of(std::shared_ptr<SqliteFile>(new SqliteFile{":memory:", {}, is_simulated}));
}

} // namespace janus::detail
