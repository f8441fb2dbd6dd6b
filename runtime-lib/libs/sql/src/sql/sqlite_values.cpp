#include "sql/sqlite_values.hpp"

#include <cmath>

#include <sqlite3.h>

#include <janus/json.hpp>

#include "sql/connection.hpp"
#include "sql/sqlite_constraints.hpp"
#include "sql/values.hpp"

namespace janus::detail {

namespace {

String sqlite_time_text(Timestamp time)
{
    if (time < *Timestamp::from_date(1, 1, 1) || time >= *Timestamp::from_date(10'000, 1, 1)) {
        throw sql_error<SqlError::Rejected>("SQLite has times only in the years 1 to 9999");
    }
    return sql_time_text(time);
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
    String operator()(Timestamp value) const { return (*this)(sqlite_time_text(value)); }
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
    int operator()(Timestamp value) const { return (*this)(sqlite_time_text(value)); }
    int operator()(SqlValue::Json const& value) const { return (*this)(value.text); }
    int operator()(SqlValue::Elements const& list) const { return (*this)(SqliteJson()(list)); }

    sqlite3_stmt* statement;
    int index;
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

} // namespace

void bind_sqlite_parameters(sqlite3_stmt* statement, List<SqlValue> const& values)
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
            int const code = std::visit(SqliteBinder{statement, index}, values[number - 1].content);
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
