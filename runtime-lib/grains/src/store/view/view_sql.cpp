// The expressions for columns come first. The statements of queries and the definitions of indexes
// are built from them, and the last section compares those definitions with an existing schema.

#include "store/view/view_sql.hpp"

#include <algorithm>
#include <iterator>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "store/hashes.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr std::string_view both_objects =
    "CAST(indexed_fields AS text), CAST(plain_fields AS text)";

// Ends the name of a unique index. All other names end with a hexadecimal digit.
constexpr std::string_view unique_suffix = "_u";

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

// Returns eight hexadecimal digits that depend on `text`.
std::string fingerprint_of(std::string_view text)
{
    return fmt::format("{:08x}", checksum_of(text) & 0xFFFF'FFFF);
}

std::string is_not_hidden()
{
    return fmt::format("coalesce(indexed_fields <> '{}', true)", hidden_row);
}

// A row whose writer exposes nothing is absent from the SQL view until the backfill reaches it.
std::string is_in_view()
{
    return is_not_hidden() + " AND indexed_fields IS NOT NULL";
}

std::string are_null(std::vector<std::string> const& terms)
{
    return fmt::format("{} IS NULL", fmt::join(terms, " IS NULL AND "));
}

bool is_compound(ViewIndex const& index)
{
    return !index.fields[1].empty();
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

// -- expressions

// Returns the expressions by which an index orders the column. The first one is what the SQL view
// shows, if that has the right order, so that one index serves both the view and the queries. The
// second one of a timestamp orders the times that the view has clamped.
ViewSql::Terms ViewSql::terms_of(ViewColumn const& column, std::string_view object,
                                 std::string_view name, std::string_view fallback) const
{
    if (is_indexed_by_bits(view_, column)) {
        return {dialect_.real_from_bits(
            dialect_.comparable(ColumnType::integer, object, name, fallback))};
    }
    std::string const value = dialect_.comparable(column.type, object, name, fallback);
    if (column.type == ColumnType::timestamp) {
        return {dialect_.shown(column.type, value), value};
    }
    return {value};
}

ViewSql::Terms ViewSql::indexed_terms_of(ViewColumn const& column) const
{
    std::string const name = indexed_name(view_, column);
    return terms_of(column, "indexed_fields", name, computed_name(column, name));
}

ViewSql::Terms ViewSql::indexed_terms_of(ViewIndex const& index) const
{
    Terms terms;
    for (std::size_t const at : columns_of(view_, index)) {
        std::ranges::move(indexed_terms_of(view_.columns[at]), std::back_inserter(terms));
    }
    return terms;
}

ViewColumn const& ViewSql::last_column_of(SelectPage const& page) const
{
    return view_.columns[columns_of(view_, view_.indexes[page.index]).back()];
}

std::string ViewSql::is_equal(ViewColumn const& column, ColumnValue const& value,
                              std::string_view parameter) const
{
    return value == ColumnValue() ? are_null(indexed_terms_of(column))
                                  : compare(column, "=", parameter);
}

// Compares each term of the column with that of a member of `ViewStatement::values`.
std::string ViewSql::compare(ViewColumn const& column, std::string_view relation,
                             std::string_view parameter) const
{
    Terms terms = indexed_terms_of(column);
    Terms const bounds = terms_of(column, dialect_.phrases.values_parameter, parameter);
    for (std::size_t i = 0; i < terms.size(); ++i) {
        terms[i] += fmt::format(" {} {}", relation, bounds[i]);
    }
    return fmt::to_string(fmt::join(terms, " AND "));
}

std::string ViewSql::shown_value_of(ViewColumn const& column) const
{
    if (is_indexed_by_bits(view_, column)) {
        return indexed_terms_of(column).front();
    }
    char const* const object = column.role == ColumnRole::key || is_indexed(view_, column)
                                   ? "indexed_fields"
                                   : "plain_fields";
    std::string const name = json_name(view_, column);
    return dialect_.shown(
        column.type, dialect_.comparable(column.type, object, name, computed_name(column, name)));
}

// The index for queries ends with this expression. It is null for a row that lacks a field.
std::string ViewSql::key_if_row_has(ViewIndex const& index) const
{
    Terms members;
    for (std::size_t const at : columns_of(view_, index)) {
        std::string const name = indexed_name(view_, view_.columns[at]);
        members.push_back(dialect_.member_or("indexed_fields", "->", name,
                                             computed_name(view_.columns[at], name)));
    }
    return fmt::format("CASE WHEN {} IS NOT NULL THEN {} END",
                       fmt::join(members, " IS NOT NULL AND "),
                       is_compound(index) ? dialect_.short_key("key") : "key");
}

std::string ViewSql::lacks_field(ViewIndex const& index) const
{
    return fmt::format("{} AND {} IS NULL", is_not_hidden(), key_if_row_has(index));
}

std::string ViewSql::mark() const
{
    return dialect_.member("indexed_fields", "->", completeness_mark(view_));
}

// This holds for the rows that lack the mark, and for those whose backfill has failed.
std::string ViewSql::is_incomplete() const
{
    return fmt::format("{} AND coalesce({} <> '0', true)", is_not_hidden(), mark());
}

// `fixed` has the first terms of an index, to each of which the condition gives a single value.
std::string ViewSql::order_of(Terms fixed, Terms const& others, bool descending) const
{
    Terms terms = dialect_.phrases.orders_by_constant ? std::move(fixed) : Terms();
    terms.insert(terms.end(), others.begin(), others.end());
    return fmt::format("{}{}", fmt::join(terms, descending ? " DESC, " : ", "),
                       descending ? " DESC" : "");
}

// -- statements

std::string ViewSql::select_where(std::string_view columns, std::string const& condition,
                                  std::string const& order) const
{
    return fmt::format(
        "{} WHERE {} ORDER BY {} LIMIT {}", dialect_.select_rows(table(), columns), condition,
        order,
        dialect_.comparable(ColumnType::integer, dialect_.phrases.values_parameter, "limit", {}));
}

ViewStatement ViewSql::find_unready(SelectPage const& page) const
{
    ViewIndex const& index = view_.indexes[page.index];
    Terms terms = is_compound(index) ? Terms() : indexed_terms_of(index);
    terms.push_back(key_if_row_has(index));
    std::string const search =
        dialect_.select_any(table(), fmt::format("{} AND {}", is_not_hidden(), are_null(terms)),
                            order_of(terms, {}, false), readiness_index(index).name);
    if (page.purpose != SelectPage::Purpose::unique_check) {
        return {search};
    }
    return {fmt::format("SELECT 1 FROM ({}) found UNION ALL SELECT 1 WHERE NOT {}", search,
                        dialect_.is_valid(unique_index(index).name))};
}

ViewStatement ViewSql::find_duplicates(ViewIndex const& index) const
{
    Terms const terms = indexed_terms_of(index);
    std::string const condition =
        fmt::format("{0} AND ({1}) IN (SELECT {1} FROM {2} WHERE {0} AND {3} IS NOT NULL"
                    " GROUP BY {1} HAVING count(*) > 1 LIMIT {4})",
                    is_not_hidden(), order_of({}, terms, false), table(),
                    fmt::join(terms, " IS NOT NULL AND "), BuildUniqueIndex::max_rows / 2);
    return {select_where(both_objects, condition, order_of({}, terms, false)),
            fmt::format(R"({{"limit":{}}})", BuildUniqueIndex::max_rows)};
}

ViewStatement ViewSql::find_incomplete(FindIncomplete const& search) const
{
    std::string const condition =
        fmt::format("{} AND {} AND key {} {}", is_incomplete(),
                    search.lists_failed ? fmt::format("{} = '{}'", mark(), failed_mark_value)
                                        : are_null({mark()}),
                    search.after ? ">" : ">=", dialect_.phrases.key_parameter);
    return {select_where("NULL, NULL", condition, order_of({mark()}, {"key"}, false)),
            fmt::format(R"({{"limit":{}}})", search.limit), search.after.value_or("")};
}

// A page first completes the value at which the previous one has ended, and then continues with
// later values. Neither engine would seek to the position if one condition covered both parts.
std::vector<ViewStatement> ViewSql::select(SelectPage const& page) const
{
    ColumnValue const min =
        page.equals.value_or(page.from.value_or(min_value_of(last_column_of(page).type)));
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
    if (page.equals) {
        return statements;
    }
    if (last_column_of(page).type != ColumnType::timestamp) {
        statements.push_back(select_range(page, &page.after->value));
        return statements;
    }
    // The first term of a timestamp can be equal for different times, so its bounds are inclusive.
    using Limits = std::numeric_limits<std::int64_t>;
    if (std::int64_t const time = std::get<std::int64_t>(page.after->value);
        time != (page.descending ? Limits::min() : Limits::max())) {
        SelectPage rest = page;
        (page.descending ? rest.to : rest.from) = page.descending ? time - 1 : time + 1;
        statements.push_back(select_range(rest, nullptr));
    }
    return statements;
}

// Adds the leading fields to a statement that selects by the last one. `fixed` has the terms to
// which `condition` gives a single value, and `values` has the members of the first parameter.
ViewStatement ViewSql::select_matching(SelectPage const& page, std::string condition, Terms fixed,
                                       Terms order, std::string values) const
{
    ViewIndex const& index = view_.indexes[page.index];
    std::vector<std::size_t> const columns = columns_of(view_, index);
    JANUS_ASSERT(page.leading.size() + 1 == columns.size());
    for (std::size_t i = page.leading.size(); i-- > 0;) {
        ViewColumn const& column = view_.columns[columns[i]];
        std::string const parameter = fmt::format("field{}", i);
        condition += " AND " + is_equal(column, page.leading[i], parameter);
        values += fmt::format(R"(,"{}":{})", parameter, indexed_json(page.leading[i]));
        Terms const terms = indexed_terms_of(column);
        fixed.insert(fixed.begin(), terms.begin(), terms.end());
    }
    condition = fmt::format("{} AND {}", is_not_hidden(), condition);
    values = fmt::format(R"({{"limit":{},{}}})", page.limit, values);
    order.push_back(key_if_row_has(index));
    std::string const ordering = order_of(fixed, order, page.descending);
    if (page.purpose != SelectPage::Purpose::count) {
        return {select_where(both_objects, condition, ordering), values};
    }
    // Without the order, PostgreSQL may use another index that has only the first fields.
    return {fmt::format("SELECT count(*), {} IS NULL, {} IS NULL"
                        " FROM (SELECT 1 FROM {} WHERE {} ORDER BY {}) found",
                        dialect_.phrases.values_parameter, dialect_.phrases.key_parameter, table(),
                        condition, ordering),
            values};
}

ViewStatement ViewSql::select_equal(SelectPage const& page, ColumnValue const& value,
                                    std::string const* after_key) const
{
    ViewIndex const& index = view_.indexes[page.index];
    ViewColumn const& column = last_column_of(page);
    std::string condition = is_equal(column, value, "value");
    if (after_key != nullptr) {
        std::string const& key = dialect_.phrases.key_parameter;
        condition +=
            fmt::format(" AND {} {} {}", key_if_row_has(index), page.descending ? '<' : '>',
                        is_compound(index) ? dialect_.short_key(key) : key);
    }
    ViewStatement statement = select_matching(page, condition, indexed_terms_of(column), {},
                                              R"("value":)" + indexed_json(value));
    statement.key = after_key != nullptr ? *after_key : std::string();
    return statement;
}

ViewStatement ViewSql::select_range(SelectPage const& page, ColumnValue const* after_value) const
{
    ViewColumn const& column = last_column_of(page);
    bool const skips_min = after_value != nullptr && !page.descending;
    bool const skips_max = after_value != nullptr && page.descending;
    ColumnValue const min =
        skips_min ? *after_value : page.from.value_or(min_value_of(column.type));
    ColumnValue const max = skips_max ? *after_value : page.to.value_or(ColumnValue());
    std::string condition = compare(column, skips_min ? ">" : ">=", "min");
    if (max != ColumnValue()) {
        condition += " AND " + compare(column, skips_max ? "<" : "<=", "max");
    }
    return select_matching(
        page, condition, {}, indexed_terms_of(column),
        fmt::format(R"("min":{},"max":{})", indexed_json(min), indexed_json(max)));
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
SqlIndex ViewSql::sql_index(std::string_view label, Terms const& terms,
                            std::string const& condition, bool is_unique) const
{
    constexpr std::size_t max_label = 32; // PostgreSQL cuts a name after 63 bytes
    std::string const definition =
        fmt::format("ON {} (({})) WHERE {}", table(), fmt::join(terms, "), ("), condition);
    std::string name = name_prefix();
    for (char const byte : label.substr(0, max_label)) {
        name += (byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9') ? byte : '_';
    }
    name += fmt::format("_{}{}", fingerprint_of(definition), is_unique ? unique_suffix : "");
    return {name, fmt::format("CREATE{} INDEX{} IF NOT EXISTS {} {}", is_unique ? " UNIQUE" : "",
                              dialect_.phrases.index_manner, name, definition)};
}

SqlIndex ViewSql::query_index(ViewIndex const& index) const
{
    Terms terms = indexed_terms_of(index);
    terms.push_back(key_if_row_has(index));
    return sql_index(field_list(index, "_"), terms, is_not_hidden());
}

// The rows that lack its only field lie together in an index, whereas those that lack one of
// several fields are scattered. A compound index therefore has a companion, which is normally
// empty.
SqlIndex ViewSql::readiness_index(ViewIndex const& index) const
{
    return is_compound(index) ? sql_index("lacks_" + field_list(index, "_"),
                                          {key_if_row_has(index)}, lacks_field(index))
                              : query_index(index);
}

// The condition is spelled unlike that of any query, so that no planner prefers this index.
SqlIndex ViewSql::unique_index(ViewIndex const& index) const
{
    return sql_index(field_list(index, "_"), indexed_terms_of(index),
                     fmt::format("indexed_fields <> '{}'", hidden_row), true);
}

std::string ViewSql::drop_index(std::string const& name) const
{
    return fmt::format("DROP INDEX{} IF EXISTS {}", dialect_.phrases.index_manner,
                       quote_sql(name, '"'));
}

// The primary key cannot serve the SQL view, because the database cannot decode it.
std::vector<SqlIndex> ViewSql::indexes() const
{
    bool const has_view = !view_.name.empty();
    std::vector<SqlIndex> all;
    auto const add = [&](SqlIndex index) {
        if (std::ranges::count(all, index.name, &SqlIndex::name) == 0) {
            all.push_back(std::move(index));
        }
    };
    for (ViewIndex const& index : view_.indexes) {
        add(query_index(index));
        add(readiness_index(index));
        ViewColumn const& first = view_.columns[columns_of(view_, index).front()];
        bool const begins_key = first.role == ColumnRole::key && &first == view_.columns.data();
        if (std::string const shown = shown_value_of(first);
            has_view && !begins_key && shown != indexed_terms_of(first).front()) {
            add(sql_index(first.name, {shown}, is_not_hidden()));
        }
    }
    Terms key_parts;
    for (ViewColumn const& column : view_.columns) {
        if (column.role == ColumnRole::key && column.type != ColumnType::opaque &&
            key_parts.size() < max_indexed_key_parts) {
            key_parts.push_back(shown_value_of(column));
        }
    }
    all.push_back(sql_index("incomplete", {mark(), "key"}, is_incomplete()));
    if (has_view && !key_parts.empty()) {
        // With the view's whole condition, the database can count the view without reading a row.
        all.push_back(sql_index("key", key_parts, is_in_view()));
    }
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
    return fmt::format("SELECT {}\nFROM (SELECT indexed_fields, plain_fields FROM {}\n"
                       "    WHERE {}) g",
                       columns.empty() ? "NULL AS grain"
                                       : fmt::to_string(fmt::join(columns, ",\n    ")),
                       table(), is_in_view());
}

std::string ViewSql::view_mark() const
{
    return name_prefix() + fingerprint_of(std::string(view_.name) + view_definition());
}

// -- changes of the schema

namespace {

using Statements = std::vector<std::string>;

// An index that is missing is built before an obsolete one is dropped, so that the older version of
// the program keeps its indexes for as long as possible.
void add_index_changes(Statements& changes, ViewSql const& sql,
                       std::vector<SchemaObject> const& existing)
{
    std::vector<SqlIndex> const wanted = sql.indexes();
    for (SqlIndex const& index : wanted) {
        auto const found = std::ranges::find(existing, index.name, &SchemaObject::name);
        if (found != existing.end() && !found->is_usable) {
            changes.push_back(sql.drop_index(index.name));
        }
        if (found == existing.end() || !found->is_usable) {
            changes.push_back(index.create);
        }
    }
    for (SchemaObject const& object : existing) {
        if (!object.is_view && std::ranges::count(wanted, object.name, &SqlIndex::name) == 0) {
            changes.push_back(sql.drop_index(object.name));
        }
    }
}

// A view is dropped and created again, because replacing it could only add columns at its end.
void add_view_changes(Statements& changes, GrainView const& view, SqlDialect const& dialect,
                      std::vector<SchemaObject> const& existing)
{
    Statements steps;
    bool must_create = !view.name.empty();
    for (SchemaObject const& object : existing) {
        if (object.is_view && object.is_usable && object.name == view.name) {
            must_create = false;
        } else if (object.is_view) {
            steps.push_back("DROP VIEW IF EXISTS " + quote_sql(object.name, '"'));
        }
    }
    if (must_create) {
        ViewSql const sql(view, dialect);
        std::string const name = quote_sql(view.name, '"');
        std::string const mark = sql.view_mark();
        steps.push_back(
            fmt::format("CREATE VIEW {} AS /* {} */\n{}", name, mark, sql.view_definition()));
        std::ranges::copy(dialect.record_mark(name, mark), std::back_inserter(steps));
    }
    if (!steps.empty()) {
        changes.emplace_back(dialect.phrases.begin_writing);
        changes.insert(changes.end(), steps.begin(), steps.end());
        changes.emplace_back("COMMIT");
    }
}

// Makes `existing` look as if no other version had created anything, so that nothing is dropped.
void ignore_other_versions(std::vector<SchemaObject>& existing, GrainView const& view,
                           SqlDialect const& dialect)
{
    std::vector<SqlIndex> const wanted = ViewSql(view, dialect).indexes();
    std::erase_if(existing, [&](SchemaObject const& object) {
        return object.is_view ? object.name != view.name
                              : std::ranges::count(wanted, object.name, &SqlIndex::name) == 0;
    });
    for (SchemaObject& object : existing) {
        object.is_usable = object.is_usable || object.is_view;
    }
}

} // namespace

Statements schema_changes(GrainView const& view, SqlDialect const& dialect,
                          std::vector<SchemaObject> existing, UpdateSchema update)
{
    ViewSql const sql(view, dialect);
    std::erase_if(existing, [&](SchemaObject const& object) {
        auto const is_own = [&](ViewIndex const& index) {
            return index.is_unique && sql.unique_index(index).name == object.name;
        };
        return !object.is_view && object.name.ends_with(unique_suffix) &&
               (update.keeps_unique_indexes || std::ranges::any_of(view.indexes, is_own));
    });
    if (update.only_adds) {
        ignore_other_versions(existing, view, dialect);
    }
    Statements changes;
    add_index_changes(changes, sql, existing);
    add_view_changes(changes, view, dialect, existing);
    return changes;
}

Statements view_script(GrainView const& view, SqlDialect const& dialect)
{
    // The view counts as present here, because its statements need a guard.
    SchemaObject const present{std::string(view.name), true, true};
    Statements script = schema_changes(view, dialect, {present}, {});
    script.insert(script.begin(), dialect.create_table(view.type));
    if (!view.name.empty()) {
        std::ranges::copy(dialect.create_view_guarded(view), std::back_inserter(script));
    }
    return script;
}

std::string describe_name_clash(GrainView const& view)
{
    return fmt::format(
        "the SQL view `{}` of {} cannot be created, because the database has another "
        "table or SQL view of that name; rename that object, or change `@view`",
        view.name, view.type);
}

} // namespace janus::detail
