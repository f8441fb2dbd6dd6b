// Binds parameters and reads columns for SQLite, and describes a violated constraint with the name
// and the SQLSTATE that PostgreSQL would report. Both need a small tokenizer, which comes first.
#include "sql/sqlite_values.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sqlite3.h>

#include <janus/json.hpp>
#include <janus/string.hpp>

#include "sql/connection.hpp"
#include "sql/values.hpp"

namespace janus::detail {

namespace {

// -- the tokens of a statement, for which SQLite has no interface

// A word, a parameter, a quoted name or literal, or any other single character.
struct SqliteToken {
    // Returns whether the token is this keyword or character, in any case.
    bool is(std::string_view word) const
    {
        return text.size() == word.size() && String(text).eq_ignore_ascii_case(word);
    }

    std::string_view text; // a part of the statement
};

// Returns the length of the first token of a text that is not empty. A doubled quote does not end a
// quoted token, and every byte outside of ASCII counts as a letter.
std::size_t sqlite_token_length(std::string_view code)
{
    if (std::string_view("'\"`[").find(code[0]) != code.npos) {
        char const closing = code[0] == '[' ? ']' : code[0];
        std::size_t end = code.find(closing, 1);
        while (end != code.npos && closing != ']' && code.substr(end + 1).starts_with(closing)) {
            end = code.find(closing, end + 2);
        }
        return end == code.npos ? code.size() : end + 1;
    }
    auto const is_in_word = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_' || c == '$' || (c & 0x80) != 0;
    };
    std::string_view const word(code.begin(), std::ranges::find_if_not(code, is_in_word));
    return std::max<std::size_t>(word.size(), 1);
}

// Leaves out spaces and comments.
std::vector<SqliteToken> sqlite_tokens(std::string_view code)
{
    std::vector<SqliteToken> tokens;
    for (code = skip_sql_spaces(code); !code.empty(); code = skip_sql_spaces(code)) {
        tokens.push_back({code.substr(0, sqlite_token_length(code))});
        code.remove_prefix(tokens.back().text.size());
    }
    return tokens;
}

// -- violated constraints

using SqliteTokens = std::span<SqliteToken const>;

/// A primary key, a unique constraint or a unique index.
struct UniqueKey {
    std::string name;
    std::vector<std::string> columns;
    bool is_primary = false;
};

// PostgreSQL turns a name without quotes into lower case.
std::string folded_name(SqliteToken token)
{
    bool const is_quoted = token.text.find_first_of("'\"`[") == 0;
    return is_quoted ? std::string(token.text.substr(1, token.text.size() - 2))
                     : String(token.text).to_ascii_lowercase().to_std();
}

// Returns the parts between the commas in the first parentheses.
std::vector<SqliteTokens> items_in_parentheses(SqliteTokens tokens)
{
    std::vector<SqliteTokens> items;
    for (std::size_t at = 0, start = 0, depth = 0; at < tokens.size(); ++at) {
        if (depth == 1 && (tokens[at].is(",") || tokens[at].is(")"))) {
            items.push_back(tokens.subspan(start, at - start));
            start = at + 1;
        }
        if (tokens[at].is("(") && depth++ == 0) {
            start = at + 1;
        } else if (tokens[at].is(")") && --depth == 0) {
            break;
        }
    }
    return items;
}

std::vector<std::string> names_in_parentheses(SqliteTokens tokens)
{
    std::vector<std::string> names;
    for (SqliteTokens const item : items_in_parentheses(tokens)) {
        names.push_back(folded_name(item.front()));
    }
    return names;
}

// PostgreSQL shortens the longer part until the name fits into 63 bytes.
std::string default_key_name(std::string table, UniqueKey const& key)
{
    constexpr std::size_t max_name_bytes = 63;
    std::string columns = fmt::to_string(fmt::join(key.columns, "_"));
    if (key.is_primary) {
        return table.substr(0, max_name_bytes - std::string_view("_pkey").size()) + "_pkey";
    }
    while (table.size() + columns.size() + std::string_view("__key").size() > max_name_bytes) {
        (table.size() > columns.size() ? table : columns).pop_back();
    }
    return fmt::format("{}_{}_key", table, columns);
}

// SQLite stores a definition as `CREATE TABLE name (…)` or `CREATE UNIQUE INDEX name ON … (…)`, and
// keeps the names of a table's constraints nowhere else.
std::vector<UniqueKey> unique_keys_in(SqliteTokens definition)
{
    if (definition.size() > 3 && definition[1].is("UNIQUE")) {
        return {{folded_name(definition[3]), names_in_parentheses(definition)}};
    }
    std::vector<UniqueKey> keys;
    for (SqliteTokens const item : items_in_parentheses(definition)) {
        for (std::size_t at = 0; at < item.size(); ++at) {
            if (!item[at].is("UNIQUE") && !item[at].is("PRIMARY")) {
                continue;
            }
            bool const is_named = at >= 2 && item[at - 2].is("CONSTRAINT");
            bool const is_of_table = at == (is_named ? 2 : 0);
            UniqueKey key{{},
                          is_of_table ? names_in_parentheses(item)
                                      : std::vector{folded_name(item.front())},
                          item[at].is("PRIMARY")};
            key.name = is_named ? folded_name(item[at - 1])
                                : default_key_name(folded_name(definition[2]), key);
            keys.push_back(std::move(key));
        }
    }
    return keys;
}

// `subject` is `index 'NAME'`, or a list such as `users.realm, users.email`. The result is empty if
// several keys have these columns.
String name_of_unique_key(sqlite3* connection, String const& subject, bool is_primary)
{
    if (constexpr std::string_view prefix = "index '"; subject.view().starts_with(prefix)) {
        return subject.view().substr(prefix.size(), subject.view().size() - prefix.size() - 1);
    }
    std::string const table(subject.view().substr(0, subject.view().find('.')));
    sqlite3_stmt* schema = nullptr;
    sqlite3_prepare_v2(connection,
                       "SELECT sql FROM sqlite_schema WHERE tbl_name = ?1 AND (type = 'table' OR "
                       "sql LIKE 'CREATE UNIQUE INDEX%')",
                       -1, &schema, nullptr);
    sqlite3_bind_text(schema, 1, table.c_str(), -1, SQLITE_STATIC);
    List<String> names;
    while (schema != nullptr && sqlite3_step(schema) == SQLITE_ROW) {
        auto const tokens =
            sqlite_tokens(reinterpret_cast<char const*>(sqlite3_column_text(schema, 0)));
        for (UniqueKey const& key : unique_keys_in(tokens)) {
            std::string const separator = fmt::format(", {}.", table);
            String const shown = fmt::format("{}.{}", table, fmt::join(key.columns, separator));
            if (key.is_primary == is_primary && shown.eq_ignore_ascii_case(subject)) {
                names.push(key.name);
            }
        }
    }
    sqlite3_finalize(schema);
    return names.len() == 1 ? names[0] : String();
}

} // namespace

SqlError sqlite_violation(sqlite3* connection)
{
    int const code = sqlite3_extended_errcode(connection);
    String const message = sqlite3_errmsg(connection);
    auto const parts = message.split_once(": ");
    String const subject = parts ? std::get<1>(*parts) : String();
    switch (code) {
    case SQLITE_CONSTRAINT_UNIQUE:
    case SQLITE_CONSTRAINT_PRIMARYKEY:
        return {SqlError::Duplicate{
            message, "23505",
            name_of_unique_key(connection, subject, code == SQLITE_CONSTRAINT_PRIMARYKEY)}};
    case SQLITE_CONSTRAINT_CHECK: { // The subject of a check without a name is its expression.
        auto const tokens = sqlite_tokens(subject.view());
        return {SqlError::Constraint{message, "23514", tokens.size() == 1 ? subject : String()}};
    }
    case SQLITE_CONSTRAINT_FOREIGNKEY:
        return {SqlError::Constraint{message, "23503"}};
    case SQLITE_CONSTRAINT_NOTNULL:
        return {SqlError::Constraint{message, "23502"}};
    default:
        return {SqlError::Constraint{message, "23000"}};
    }
}

// -- parameters and columns

namespace {

// `sample` is the option `times`. Its digits are replaced, and its separators and its zone stay.
String sqlite_time_text(Timestamp time, std::string_view sample)
{
    if (time < *Timestamp::from_date(1, 1, 1) || time >= *Timestamp::from_date(10'000, 1, 1)) {
        throw sql_error<SqlError::Rejected>("SQLite has times only in the years 1 to 9999");
    }
    std::string const own = sql_time_text(time);
    if (sample.empty()) {
        return own;
    }
    std::size_t const zone = std::min(sample.find_first_of("Z+"), sample.size());
    if (!read_sql_time(sample) || read_sql_time(sample) != read_sql_time(sample.substr(0, zone)) ||
        std::ranges::count(sample, '-') != 2) {
        throw sql_error<SqlError::Rejected>(
            "`times` must be a time in UTC, such as \"2026-12-25T10:30:00.000Z\"");
    }
    std::string text(sample);
    for (std::size_t at = 0; at < zone; ++at) {
        if (text[at] >= '0' && text[at] <= '9') {
            text[at] = at < own.size() ? own[at] : '0';
        }
    }
    return text;
}

struct SqliteJson {
    String operator()(std::monostate) const { return "null"; }
    String operator()(bool value) const { return value ? "true" : "false"; }
    String operator()(std::int64_t value) const { return fmt::to_string(value); }
    String operator()(double value) const
    {
        return std::isfinite(value) ? json_stringify(value) : refuse();
    }
    String operator()(SqlValue::Decimal const& value) const { return (*this)(value.digits); }
    String operator()(Timestamp value) const { return (*this)(sqlite_time_text(value, times)); }
    String operator()(SqlValue::Json const& value) const { return value.text; }
    String operator()(Bytes const&) const { return refuse(); }
    String operator()(String const& value) const
    {
        bool const has_nul = value.view().find('\0') != std::string_view::npos;
        return has_nul || !value.is_valid_utf8() ? refuse() : json_stringify(value);
    }
    String operator()(SqlValue::Elements const& elements) const
    {
        std::string array = "[";
        for (SqlValue const& element : elements) {
            array += array.size() == 1 ? "" : ",";
            array += std::visit(*this, element.content).view();
        }
        return array + "]";
    }

    [[noreturn]] static String refuse()
    {
        throw sql_error<SqlError::Rejected>("SQLite takes a list as JSON, so the list cannot hold "
                                            "binary data or floats that are not finite");
    }

    std::string_view times;
};

struct SqliteBinder {
    int operator()(std::monostate) const { return sqlite3_bind_null(statement, index); }
    int operator()(bool value) const { return sqlite3_bind_int(statement, index, value ? 1 : 0); }
    int operator()(std::int64_t value) const { return sqlite3_bind_int64(statement, index, value); }
    int operator()(double value) const
    {
        if (std::isnan(value)) {
            throw sql_error<SqlError::Rejected>("it is NaN, which SQLite would turn into NULL");
        }
        return sqlite3_bind_double(statement, index, value);
    }
    int operator()(SqlValue::Decimal const&) const
    {
        throw sql_error<SqlError::Rejected>(
            "it is too large for an integer of SQLite, and would be rounded; pass a `String`");
    }
    int operator()(String const& value) const
    {
        return sqlite3_bind_text64(statement, index, value.view().data(), value.view().size(),
                                   SQLITE_TRANSIENT, SQLITE_UTF8);
    }
    int operator()(Bytes const& value) const
    {
        return sqlite3_bind_blob64(statement, index, value.is_empty() ? "" : value.view().data(),
                                   value.view().size(), SQLITE_TRANSIENT);
    }
    int operator()(Timestamp value) const { return (*this)(sqlite_time_text(value, times)); }
    int operator()(SqlValue::Json const& value) const { return (*this)(value.text); }
    int operator()(SqlValue::Elements const& list) const
    {
        return (*this)(SqliteJson{times}(list));
    }

    sqlite3_stmt* statement;
    int index;
    std::string_view times;
};

// For SQLite, `$2` is only a name, whose index depends on where it first appears.
std::int64_t sqlite_parameter_number(sqlite3_stmt* statement, int index)
{
    char const* const name = sqlite3_bind_parameter_name(statement, index);
    std::int64_t const number =
        name != nullptr && name[0] == '$' ? String(name + 1).to_int().unwrap_or(0) : 0;
    if (number < 1) {
        throw sql_error<SqlError::Rejected>("'{}' is not a valid parameter; write $1, $2 and so on",
                                            name != nullptr ? name : "?");
    }
    return number;
}

// Returns whether the parameter is by itself one of the values of an `IN`, as in `IN ($1)`,
// `IN ('a', ($1))` or `IN (SELECT $1)`.
bool is_value_of_in(std::string_view code, std::string_view parameter)
{
    std::vector<SqliteToken> const tokens = sqlite_tokens(code);
    std::vector<bool> holds_values{false}; // for the statement, and for each open parenthesis
    for (std::size_t at = 1; at + 1 < tokens.size(); ++at) {
        SqliteToken const& before = tokens[at - 1];
        bool const begins_value =
            holds_values.back() &&
            (before.is("(") || before.is(",") || before.is("SELECT") || before.is("VALUES"));
        if (tokens[at].is("(")) {
            holds_values.push_back(before.is("IN") || begins_value);
        } else if (tokens[at].is(")") && holds_values.size() > 1) {
            holds_values.pop_back();
        } else if (tokens[at].text == parameter && begins_value &&
                   (tokens[at + 1].is(")") || tokens[at + 1].is(","))) {
            return true;
        }
    }
    return false;
}

// Returns the name of the column that the parameter at this position is compared with or assigned
// to, or an empty string. It knows `a < $1`, `$1 < t.a`, `a BETWEEN $1 AND $2` and `VALUES ($1)`.
std::string column_beside(SqliteTokens tokens, std::size_t parameter)
{
    auto const is_comparison = [&](std::size_t at) {
        return at < tokens.size() && tokens[at].text.find_first_of("<>=!") == 0;
    };
    std::size_t at = parameter;
    if (at > 3 && tokens[at - 1].is("AND") && tokens[at - 3].is("BETWEEN")) {
        at -= 2;
    }
    while (at > 1 && (is_comparison(at - 1) || tokens[at - 1].is("BETWEEN"))) {
        --at;
    }
    if (at != parameter) {
        return folded_name(tokens[at - 1]);
    }
    for (++at; is_comparison(at); ++at) {
    }
    if (at != parameter + 1 && at < tokens.size()) {
        return folded_name(tokens[at + 2 < tokens.size() && tokens[at + 1].is(".") ? at + 2 : at]);
    }
    auto const values = std::ranges::find_if(tokens, [](auto one) { return one.is("VALUES"); });
    auto const names = names_in_parentheses({tokens.begin(), values});
    auto const items = items_in_parentheses({values, tokens.end()});
    for (at = 0; at < std::min(names.size(), items.size()); ++at) {
        if (items[at].size() == 1 && items[at].data() == &tokens[parameter]) {
            return names[at];
        }
    }
    return {};
}

// Returns whether the parameter at this position is an argument of one of SQLite's time functions.
bool is_converted(SqliteTokens tokens, std::size_t at)
{
    for (int depth = 0; at > 1 && depth >= 0;) {
        --at;
        depth += tokens[at].is(")") ? 1 : tokens[at].is("(") ? -1 : 0;
    }
    return std::ranges::any_of(
        std::array{"strftime", "date", "time", "datetime", "julianday", "unixepoch"},
        [&](char const* name) { return tokens[at - 1].is(name); });
}

// Returns the values in the first rows of a table, or nothing if it lacks the column. An empty name
// stands for all columns.
std::optional<List<SqlValue>> sample_of(sqlite3* connection, std::string const& table,
                                        std::string const& column)
{
    char* const code = sqlite3_mprintf(column.empty() ? R"(SELECT %w* FROM "%w" LIMIT 100)"
                                                      : R"(SELECT t."%w" FROM "%w" t LIMIT 100)",
                                       column.c_str(), table.c_str());
    sqlite3_stmt* query = nullptr;
    sqlite3_prepare_v2(connection, code, -1, &query, nullptr);
    sqlite3_free(code);
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> const owned(query, &sqlite3_finalize);
    List<SqlValue> values;
    while (query != nullptr && sqlite3_step(query) == SQLITE_ROW) {
        for (int at = 0; at < sqlite3_column_count(query); ++at) {
            values.push(sqlite_column(query, at));
        }
    }
    return query != nullptr ? std::optional(values) : std::nullopt;
}

// Looks at the column in each table of the statement, or at all columns if no table has it. One
// time must have the form of the parameter. Returns whether it has seen a value.
bool require_form_of_column(sqlite3* connection, SqliteTokens tokens, std::string const& column,
                            std::string_view times)
{
    std::string advice;
    bool has_column = false, has_value = false;
    for (std::size_t at = 1; at < tokens.size(); ++at) {
        auto const precedes_table = [&](char const* word) { return tokens[at - 1].is(word); };
        auto const sample =
            std::ranges::any_of(std::array{"FROM", "JOIN", "UPDATE", "INTO"}, precedes_table)
                ? sample_of(connection, folded_name(tokens[at]), column)
                : std::nullopt;
        has_column |= sample.has_value();
        for (SqlValue const& value : sample.value_or(List<SqlValue>())) {
            auto const* const text = std::get_if<String>(&value.content);
            auto const time = text != nullptr ? read_sql_time(text->view()) : std::nullopt;
            bool const is_null = std::holds_alternative<std::monostate>(value.content);
            has_value |= !is_null;
            if (time && sqlite_time_text(*time, times) == *text) {
                return true;
            }
            // Another column may well have numbers or dates.
            if (time && (!column.empty() || text->contains(":"))) {
                advice = fmt::format("pass `times: \"{}\"` to `sql.database`, or ", text->view());
            } else if (!column.empty() && text == nullptr && !is_null) {
                advice = "it has numbers, so ";
            }
        }
    }
    if (!advice.empty()) {
        throw sql_error<SqlError::Rejected>(
            "a column has times in another form than the parameter, and SQLite would compare "
            "them wrongly; {}convert the parameter with `strftime` or `unixepoch`",
            advice);
    }
    return has_column || column.empty() ? has_value
                                        : require_form_of_column(connection, tokens, "", times);
}

} // namespace

bool require_one_form_of_times(sqlite3_stmt* statement, List<SqlValue> const& values,
                               std::string_view times)
{
    std::vector<SqliteToken> const tokens = sqlite_tokens(sqlite3_sql(statement));
    bool has_seen_all = true;
    for (std::size_t at = 1; at < tokens.size(); ++at) {
        std::int64_t const number =
            tokens[at].text[0] == '$' ? String(tokens[at].text.substr(1)).to_int().unwrap_or(0) : 0;
        if (number >= 1 && number <= values.len() &&
            std::holds_alternative<Timestamp>(values[number - 1].content)) {
            has_seen_all &= is_converted(tokens, at) ||
                            require_form_of_column(sqlite3_db_handle(statement), tokens,
                                                   column_beside(tokens, at), times);
        }
    }
    return has_seen_all;
}

void bind_sqlite_parameters(sqlite3_stmt* statement, List<SqlValue> const& values,
                            std::string_view times)
{
    std::int64_t needed = 0;
    for (int index = 1; index <= sqlite3_bind_parameter_count(statement); ++index) {
        std::int64_t const number = sqlite_parameter_number(statement, index);
        needed = std::max(needed, number);
        if (number > values.len()) {
            continue;
        }
        if (std::holds_alternative<SqlValue::Elements>(values[number - 1].content) &&
            is_value_of_in(sqlite3_sql(statement), sqlite3_bind_parameter_name(statement, index))) {
            throw sql_error<SqlError::Rejected>(
                "SQLite would take the list ${0} for a single value; "
                "write IN (SELECT value FROM json_each(${0}))",
                number);
        }
        try {
            int const code =
                std::visit(SqliteBinder{statement, index, times}, values[number - 1].content);
            if (code != SQLITE_OK) {
                throw SqlError{SqlError::Rejected{sqlite3_errstr(code)}};
            }
        } catch (SqlError const& error) {
            throw in_sql_context(fmt::format("cannot pass the parameter ${}", number), error);
        }
    }
    if (needed != values.len()) {
        throw sql_error<SqlError::Rejected>(
            "the number of parameters is {}, but the statement requires {}", values.len(), needed);
    }
}

SqlValue sqlite_column(sqlite3_stmt* statement, int column)
{
    auto const view_of = [&](void const* data) {
        return std::string_view(data != nullptr ? static_cast<char const*>(data) : "",
                                static_cast<std::size_t>(sqlite3_column_bytes(statement, column)));
    };
    switch (sqlite3_column_type(statement, column)) {
    case SQLITE_INTEGER:
        return {std::int64_t{sqlite3_column_int64(statement, column)}};
    case SQLITE_FLOAT:
        return {sqlite3_column_double(statement, column)};
    case SQLITE_TEXT:
        return {String(view_of(sqlite3_column_text(statement, column)))};
    case SQLITE_BLOB:
        return {Bytes(view_of(sqlite3_column_blob(statement, column)))};
    default:
        return {};
    }
}

} // namespace janus::detail
