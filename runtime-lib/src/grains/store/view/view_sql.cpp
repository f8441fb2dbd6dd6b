#include "store/view/view_sql.hpp"

#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "store/checksum.hpp"
#include "store/table_names.hpp"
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

std::string ViewSql::indexed_value_of(ViewColumn const& column) const
{
    return dialect_.only_for_type(
        view_.type,
        dialect_.comparable(type_in_index(column), "indexed_fields", indexed_name(view_, column)));
}

std::string ViewSql::bound_for(ViewColumn const& column, std::string_view name) const
{
    return dialect_.comparable(type_in_index(column), dialect_.phrases.values_parameter, name);
}

// A timestamp outside the years 1 to 9999 is shown as null, because PostgreSQL would fail the whole
// query for a value that is out of its range.
std::string ViewSql::shown_value_of(ViewColumn const& column) const
{
    std::string const value =
        column.role == ColumnRole::indexed && !is_indexed_by_bits(column)
            ? indexed_value_of(column)
            : dialect_.only_for_type(view_.type, dialect_.comparable(column.type, "plain_fields",
                                                                     json_name(view_, column)));
    std::string shown = dialect_.shown(column.type, value);
    if (column.type == ColumnType::timestamp) {
        return fmt::format(
            "CASE WHEN {} BETWEEN -62135596800000000 AND 253402300799999999 THEN {} END", value,
            shown);
    }
    return shown;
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
                       dialect_.member("indexed_fields", "->", name));
}

std::string ViewSql::has_failed() const
{
    return fmt::format("type = {} AND {} = '{}'", quote_sql(view_.type, '\''),
                       dialect_.member("indexed_fields", "->", completeness_mark(view_)),
                       failed_mark_value);
}

// -- statements

ViewStatement ViewSql::find_unready(std::size_t column) const
{
    ViewColumn const& indexed = view_.columns[column];
    std::string const name = indexed_name(view_, indexed);
    return {dialect_.select_any(table(), lacks(name), index_of_lacking(indexed.name, name).name)};
}

ViewStatement ViewSql::find_incomplete(FindIncomplete const& search) const
{
    std::string const condition =
        search.lists_failed ? has_failed() : lacks(completeness_mark(view_));
    return {.sql = fmt::format("{} WHERE {} AND {} {} {} ORDER BY {} LIMIT {}",
                               dialect_.select_rows(table(), "NULL, NULL"), condition, key(),
                               search.after ? ">" : ">=", dialect_.phrases.key_parameter, key(),
                               search.limit),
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
        condition += fmt::format(" AND {} {} {}", key(), page.descending ? '<' : '>',
                                 dialect_.phrases.key_parameter);
    }
    std::string const order = dialect_.phrases.orders_by_constant
                                  ? fmt::format("{}{}, ", indexed_value_of(column), direction)
                                  : "";
    return {fmt::format("{} WHERE {} AND {} ORDER BY {}{}{} LIMIT {}",
                        dialect_.select_rows(table(), both_objects), is_shown(), condition, order,
                        key(), direction, page.limit),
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
                        dialect_.select_rows(table(), both_objects), is_shown(), condition, value,
                        key(), page.descending ? " DESC" : "", page.limit),
            fmt::format(R"({{"min":{},"max":{}}})", indexed_json(min), indexed_json(max))};
}

// -- the schema

std::string ViewSql::table() const
{
    return dialect_.phrases.table_prefix + table_name_of(view_.type);
}

std::string ViewSql::name_prefix() const
{
    return fmt::format("janus_{}_", fingerprint_of(view_.type));
}

// The name depends on the definition, so an index with the right name is the right index.
ViewIndex ViewSql::index(std::string_view label, std::string const& columns,
                         std::string const& condition) const
{
    constexpr std::size_t max_label = 32; // PostgreSQL cuts a name after 63 bytes
    std::string const definition = fmt::format("ON {} ({}{}) WHERE {}", table(),
                                               dialect_.phrases.index_prefix, columns, condition);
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

std::string ViewSql::view_mark() const
{
    return name_prefix() + fingerprint_of(std::string(view_.name) + view_definition());
}

} // namespace janus::detail
