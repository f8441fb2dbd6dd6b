#include "store/view/view_sql.hpp"

#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "postgresql/stored_keys.hpp"
#include "store/checksum.hpp"
#include "store/view/columns.hpp"

namespace janus::detail {

namespace {

constexpr std::string_view both_objects =
    "CAST(indexed_fields AS text), CAST(plain_fields AS text)";

// Every range has a lower bound, so that SQLite does not read the nulls at the start of the index.
ColumnValue min_value_of(ColumnType type)
{
    switch (type) {
    case ColumnType::boolean:
        return false;
    case ColumnType::u64:
        return std::uint64_t{0};
    case ColumnType::real:
        return std::numeric_limits<double>::lowest();
    case ColumnType::text:
        return std::string();
    case ColumnType::timestamp:
    case ColumnType::integer:
    case ColumnType::opaque:
        break;
    }
    return std::numeric_limits<std::int64_t>::min();
}

ColumnType type_in_index(ViewColumn const& column)
{
    return is_indexed_by_bits(column) ? ColumnType::integer : column.type;
}

} // namespace

std::string quote_sql(std::string_view text, char quote)
{
    std::string quoted(1, quote);
    for (char const byte : text) {
        quoted.append(byte == quote ? 2 : 1, byte);
    }
    return quoted += quote;
}

std::string fingerprint_of(std::string_view text)
{
    return fmt::format("{:08x}", checksum_of(text) & 0xFFFF'FFFF);
}

// -- expressions

std::string ViewSql::table() const
{
    return is_sqlite() ? "grains" : "janus_grains";
}

// SQLite gets a whole path, because its versions disagree on what a bare name means.
std::string ViewSql::member(std::string_view object, std::string_view arrow,
                            std::string_view name) const
{
    std::string const path = is_sqlite() ? fmt::format("$.\"{}\"", name) : std::string(name);
    return fmt::format("({} {} {})", object, arrow, quote_sql(path, '\''));
}

// No cast can fail, not even on a row of another grain type, because a JSON name includes the type
// of its value. SQLite has no unsigned integers, so it compares their padded digits.
std::string ViewSql::comparable(ColumnType type, std::string_view object,
                                std::string_view name) const
{
    auto const cast = [&](char const* in_sqlite, char const* in_postgresql) {
        return fmt::format("CAST({} AS {})", member(object, "->>", name),
                           is_sqlite() ? in_sqlite : in_postgresql);
    };
    if (type == ColumnType::u64 && is_sqlite()) {
        return fmt::format("substr('0000000000000000000' || nullif({}, 'null'), -20)",
                           member(object, "->", name));
    }
    switch (type) {
    case ColumnType::boolean:
        return cast("INTEGER", "boolean");
    case ColumnType::u64:
        return cast("TEXT", "numeric");
    case ColumnType::real:
        return cast("REAL", "double precision");
    case ColumnType::text:
        return cast("TEXT", "text") + (is_sqlite() ? "" : " COLLATE \"C\"");
    case ColumnType::timestamp:
    case ColumnType::integer:
    case ColumnType::opaque:
        break;
    }
    return cast("INTEGER", "bigint");
}

// PostgreSQL may evaluate the conditions of a view's reader before those of the view, so each value
// has its own check of the type. With `security_barrier`, fewer conditions could use an index.
std::string ViewSql::only_for_own_type(std::string const& value) const
{
    if (is_sqlite()) {
        return value;
    }
    return fmt::format("CASE WHEN type = {} THEN {} END", quote_sql(view_.type, '\''), value);
}

std::string ViewSql::indexed_value_of(ViewColumn const& column) const
{
    return only_for_own_type(
        comparable(type_in_index(column), "indexed_fields", indexed_name(view_, column)));
}

std::string ViewSql::bound_for(ViewColumn const& column, std::string_view name) const
{
    return comparable(type_in_index(column), values_parameter(), name);
}

// A timestamp outside the years 1 to 9999 is shown as null, because PostgreSQL would fail the whole
// query for a value that is out of its range.
std::string ViewSql::shown_value_of(ViewColumn const& column) const
{
    std::string const value =
        column.role == ColumnRole::indexed && !is_indexed_by_bits(column)
            ? indexed_value_of(column)
            : only_for_own_type(comparable(column.type, "plain_fields", json_name(view_, column)));
    if (column.type == ColumnType::timestamp) {
        std::string const shown =
            is_sqlite()
                ? fmt::format(
                      "CAST(strftime('%Y-%m-%d %H:%M:%f', {} / 1000.0, 'unixepoch') AS TEXT)",
                      value)
                : fmt::format("to_timestamp({0} / 1000) + {0} % 1000 * interval '1 ms'", value);
        return fmt::format("CASE WHEN {} BETWEEN -62135596800000 AND 253402300799999 THEN {} END",
                           value, shown);
    }
    if (column.type == ColumnType::u64 && is_sqlite()) {
        return fmt::format("CAST(substr({0}, min(20, 21 - length(ltrim({0}, '0')))) AS TEXT)",
                           value);
    }
    return value;
}

// PostgreSQL knows nothing about the values in the JSON objects, and would often walk the primary
// key instead of our index. It does not see that this expression has the same order.
std::string ViewSql::key() const
{
    return is_sqlite() ? "key" : "substr(key, 1)";
}

std::string ViewSql::values_parameter() const
{
    return is_sqlite() ? "?1" : "$1::text::jsonb";
}

std::string ViewSql::key_parameter() const
{
    return is_sqlite() ? "?2" : stored_key_sql("$2::bytea");
}

std::string ViewSql::is_shown() const
{
    return fmt::format("type = {} AND indexed_fields <> '{}'", quote_sql(view_.type, '\''),
                       hidden_row);
}

std::string ViewSql::lacks(std::string_view name) const
{
    return fmt::format("type = {} AND coalesce(indexed_fields <> '{}', true) AND {} IS NULL",
                       quote_sql(view_.type, '\''), hidden_row,
                       member("indexed_fields", "->", name));
}

std::string ViewSql::has_failed() const
{
    return fmt::format("type = {} AND {} = '{}'", quote_sql(view_.type, '\''),
                       member("indexed_fields", "->", completeness_mark(view_)), failed_mark_value);
}

// -- statements

// Both parameters are mentioned, so that they can always be bound.
std::string ViewSql::select_rows(std::string_view columns) const
{
    if (is_sqlite()) {
        return fmt::format("SELECT key, {}, ?1, ?2 FROM grains", columns);
    }
    return fmt::format("SELECT {}, {}, $1::text IS NULL, $2::bytea IS NULL FROM janus_grains g",
                       whole_key_sql(), columns);
}

// The order makes PostgreSQL use the index. Until the index is built, the order would make it read
// all rows, although the first one probably lacks the column.
ViewStatement ViewSql::find_unready(std::size_t column) const
{
    ViewColumn const& indexed = view_.columns[column];
    std::string const name = indexed_name(view_, indexed);
    if (is_sqlite()) {
        return {fmt::format("{} WHERE {} LIMIT 1", select_rows("NULL, NULL"), lacks(name))};
    }
    return {fmt::format(R"(
        SELECT $1::text, $2::bytea WHERE CASE
            WHEN (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('{0}'))
            THEN (SELECT true FROM janus_grains WHERE {1} ORDER BY {2} LIMIT 1)
            ELSE (SELECT true FROM janus_grains WHERE {1} LIMIT 1) END)",
                        index_of_lacking(indexed.name, name).name, lacks(name), key())};
}

ViewStatement ViewSql::find_incomplete(FindIncomplete const& search) const
{
    std::string const condition =
        search.lists_failed ? has_failed() : lacks(completeness_mark(view_));
    return {.sql = fmt::format("{} WHERE {} AND {} {} {} ORDER BY {} LIMIT {}",
                               select_rows("NULL, NULL"), condition, key(),
                               search.after ? ">" : ">=", key_parameter(), key(), search.limit),
            .key = search.after.value_or("")};
}

// A page first completes the value at which the previous one has ended, and then continues with
// later values. Neither engine would seek to the position if one condition covered both parts.
std::vector<ViewStatement> ViewSql::select(SelectPage const& page) const
{
    ColumnValue const min =
        page.equals.value_or(page.from.value_or(min_value_of(view_.columns[page.column].type)));
    std::optional<ColumnValue> const& max = page.equals ? page.equals : page.to;
    bool const is_below = page.after && page.after->value < min;
    bool const is_above = page.after && max && page.after->value > *max;
    if (page.descending ? is_below : is_above) {
        return {};
    }
    if (!page.after || is_below || is_above) {
        return {page.equals ? select_equal(page, min, nullptr) : select_range(page, nullptr)};
    }
    std::vector statements{select_equal(page, page.after->value, &page.after->key)};
    if (!page.equals) {
        statements.push_back(select_range(page, &page.after->value));
    }
    return statements;
}

// SQLite sorts if the order includes an expression that is constant, and PostgreSQL sorts unless it
// includes one that is null.
ViewStatement ViewSql::select_equal(SelectPage const& page, ColumnValue const& value,
                                    std::string const* after_key) const
{
    ViewColumn const& column = view_.columns[page.column];
    std::string_view const direction = page.descending ? " DESC" : "";
    std::string condition = indexed_value_of(column);
    if (value == ColumnValue()) {
        condition += " IS NULL";
    } else {
        condition += " = " + bound_for(column, "value");
    }
    if (after_key != nullptr) {
        condition +=
            fmt::format(" AND {} {} {}", key(), page.descending ? '<' : '>', key_parameter());
    }
    std::string const order =
        is_sqlite() ? "" : fmt::format("{}{}, ", indexed_value_of(column), direction);
    return {fmt::format("{} WHERE {} AND {} ORDER BY {}{}{} LIMIT {}", select_rows(both_objects),
                        is_shown(), condition, order, key(), direction, page.limit),
            fmt::format(R"({{"value":{}}})", indexed_json(value)),
            after_key != nullptr ? *after_key : std::string()};
}

ViewStatement ViewSql::select_range(SelectPage const& page, ColumnValue const* after_value) const
{
    ViewColumn const& column = view_.columns[page.column];
    std::string const value = indexed_value_of(column);
    bool const skips_min = after_value != nullptr && !page.descending;
    bool const skips_max = after_value != nullptr && page.descending;
    ColumnValue const min =
        skips_min ? *after_value : page.from.value_or(min_value_of(column.type));
    ColumnValue const max = skips_max ? *after_value : page.to.value_or(ColumnValue());
    std::string condition =
        fmt::format("{} {} {}", value, skips_min ? ">" : ">=", bound_for(column, "min"));
    if (max != ColumnValue()) {
        condition +=
            fmt::format(" AND {} {} {}", value, skips_max ? "<" : "<=", bound_for(column, "max"));
    }
    return {fmt::format("{0} WHERE {1} AND {2} ORDER BY {3}{5}, {4}{5} LIMIT {6}",
                        select_rows(both_objects), is_shown(), condition, value, key(),
                        page.descending ? " DESC" : "", page.limit),
            fmt::format(R"({{"min":{},"max":{}}})", indexed_json(min), indexed_json(max))};
}

// -- the schema

std::string ViewSql::name_prefix() const
{
    return fmt::format("janus_{}_", fingerprint_of(view_.type));
}

// The name depends on the definition, so an index with the right name is the right index. SQLite
// prefers an index to the primary key only if that index also begins with the type.
ViewIndex ViewSql::index(std::string_view label, std::string const& columns,
                         std::string const& condition) const
{
    constexpr std::size_t max_label = 32; // PostgreSQL cuts a name after 63 bytes
    std::string const definition = fmt::format("ON {} ({}{}) WHERE {}", table(),
                                               is_sqlite() ? "type, " : "", columns, condition);
    std::string name = name_prefix();
    for (char const byte : label.substr(0, max_label)) {
        name += (byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9') ? byte : '_';
    }
    return {fmt::format("{}_{}", name, fingerprint_of(definition)), definition};
}

ViewIndex ViewSql::index_of_lacking(std::string_view label, std::string_view name) const
{
    return index(fmt::format("lacks_{}", label), key(), lacks(name));
}

std::vector<ViewIndex> ViewSql::indexes() const
{
    std::vector<ViewIndex> all;
    for (ViewColumn const& column : view_.columns) {
        if (column.role == ColumnRole::indexed) {
            all.push_back(index_of_lacking(column.name, indexed_name(view_, column)));
            all.push_back(index(
                column.name, fmt::format("({}), {}", indexed_value_of(column), key()), is_shown()));
        }
    }
    all.push_back(index_of_lacking("columns", completeness_mark(view_)));
    all.push_back(index("failed", key(), has_failed()));
    return all;
}

// The subquery makes the view read-only. PostgreSQL would otherwise pass a DELETE on to the table.
std::string ViewSql::view_definition() const
{
    std::vector<std::string> columns;
    for (ViewColumn const& column : view_.columns) {
        if (column.type != ColumnType::opaque) {
            columns.push_back(
                fmt::format("{} AS {}", shown_value_of(column), quote_sql(column.name, '"')));
        }
    }
    return fmt::format(
        "SELECT {}\nFROM (SELECT type, indexed_fields, plain_fields FROM {} WHERE {}) g",
        columns.empty() ? "NULL AS grain" : fmt::to_string(fmt::join(columns, ",\n    ")), table(),
        is_shown());
}

} // namespace janus::detail
