#include "sql/sqlite_session.hpp"

#include <algorithm>

#include <sqlite3.h>

#include <janus/string.hpp>

namespace janus::detail {

namespace {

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

} // namespace

void SqliteSession::install(sqlite3* connection)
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

void SqliteSession::restrict_statements(sqlite3* connection, bool is_read_only)
{
    sqlite3_set_authorizer(connection,
                           is_read_only ? &authorize_statement<true> : &authorize_statement<false>,
                           nullptr);
}

void SqliteSession::begin_statement(sqlite3* connection)
{
    is_first_statement_ = sqlite3_get_autocommit(connection) != 0;
    if (is_first_statement_) {
        sqlite3_set_last_insert_rowid(connection, no_inserted_row);
        changes_at_begin_ = sqlite3_total_changes64(connection);
    }
}

} // namespace janus::detail
