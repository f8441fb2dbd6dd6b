#include "sql/sqlite_constraints.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sqlite3.h>

#include <janus/string.hpp>

#include "sql/connection.hpp"

namespace janus::detail {

namespace {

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

} // namespace

bool SqliteToken::is(std::string_view word) const
{
    return text.size() == word.size() && String(text).eq_ignore_ascii_case(word);
}

std::vector<SqliteToken> sqlite_tokens(std::string_view code)
{
    std::vector<SqliteToken> tokens;
    for (code = skip_sql_spaces(code); !code.empty(); code = skip_sql_spaces(code)) {
        tokens.push_back({code.substr(0, sqlite_token_length(code))});
        code.remove_prefix(tokens.back().text.size());
    }
    return tokens;
}

namespace {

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
    if (subject.starts_with("index '")) {
        return subject.view().substr(7, subject.view().size() - 8);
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

} // namespace janus::detail
