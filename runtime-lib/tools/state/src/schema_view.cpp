// The columns that a grain type exposes to queries and to SQL. This file finds those that are stale
// in a row, compares them between two versions, and prints the SQL that creates the views.

#include "schema_diff.hpp"

#include <algorithm>
#include <iostream>

#include <fmt/format.h>

#include "admin/state_json.hpp"
#include "commands.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_sql.hpp"

namespace janus::tool {

namespace {

using detail::ColumnValue;

// These are in the order of `ColumnType`.
constexpr std::string_view column_types[] = {"boolean", "integer",   "u64",   "real",
                                             "text",    "timestamp", "opaque"};

template <class Enum>
Enum enum_named(std::span<std::string_view const> names, json::value const& name)
{
    auto const found = std::ranges::find(names, std::string_view(name.as_string()));
    if (found == names.end()) {
        throw Problem(fmt::format(
            "the schema has a column of the unknown kind {}; use a newer janusc", text_of(name)));
    }
    return static_cast<Enum>(found - names.begin());
}

// Converts a decoded field to the value of its column. Returns nothing if the field has another
// type than the schema says, or is a case that the schema lacks.
std::optional<ColumnValue> column_value_of(ColumnType column, Type declared,
                                           json::value const& value)
{
    Type const type = declared.form() == Form::option ? declared.element() : declared;
    bool const is_not_finite = column == ColumnType::real && value.is_string();
    if (value.is_null() || is_not_finite) {
        return ColumnValue();
    }
    if (column == ColumnType::boolean && value.is_bool()) {
        return value.get_bool();
    }
    if (column == ColumnType::real && value.is_double()) {
        return value.get_double();
    }
    if (column == ColumnType::u64 &&
        (value.is_uint64() || (value.is_int64() && value.get_int64() >= 0))) {
        return value.to_number<std::uint64_t>();
    }
    if (column == ColumnType::timestamp) {
        std::optional<Timestamp> const time = timestamp_of_json(value);
        return time ? std::optional<ColumnValue>(time->micros()) : std::nullopt;
    }
    if (column == ColumnType::integer && value.is_int64()) {
        return value.get_int64();
    }
    if (column != ColumnType::text || !value.is_string()) {
        return std::nullopt;
    }
    if (type.form() != Form::enumeration) {
        return string_of(value);
    }
    Member const* const held = type.find_named(value.get_string());
    return held != nullptr ? std::optional<ColumnValue>(held->stored_name) : std::nullopt;
}

// An index is written as ["unique", "author", "slug"].
ViewIndex index_of_json(json::value const& words)
{
    ViewIndex index{.fields = {}, .is_unique = words.at(0) == "unique"};
    for (std::size_t at = 1; at < words.as_array().size() && at <= max_index_fields; ++at) {
        index.fields[at - 1] = words.at(at).as_string();
    }
    return index;
}

ViewColumn const* column_named(GrainView const& view, std::string_view name)
{
    auto const found = std::ranges::find(view.columns, name, &ViewColumn::name);
    return found == view.columns.end() ? nullptr : &*found;
}

// Reports what it means that `index` is new or has changed.
void compare_index(Schema const& before, GrainView const& older, GrainView const& newer,
                   ViewIndex const& index, std::vector<Difference>& all)
{
    std::string const name = detail::query_name(index);
    std::string const place = fmt::format("{}.{}", newer.type, name);
    std::optional<std::size_t> const earlier = detail::find_index(older, name);
    Layout const old_state = before.state();
    bool is_written = true; // Old nodes write all fields where this index reads them.
    bool has_new_field = false;
    for (std::size_t const at : detail::columns_of(newer, index)) {
        ViewColumn const& column = newer.columns[at];
        ViewColumn const* const old_column = column_named(older, column.name);
        is_written &= old_column != nullptr && !detail::is_plain(older, *old_column) &&
                      detail::index_field_of(older, *old_column).written_name ==
                          detail::index_field_of(newer, column).written_name;
        has_new_field |= column.role == ColumnRole::field && column.stored_as == 0 &&
                         Type(old_state).find_named(column.name) == nullptr;
    }
    if (index.is_unique && !is_written && !has_new_field) {
        all.push_back({true, place,
                       "is unique, but old nodes do not index its values, so no new node could set "
                       "one until the last old node has left; release this version with `@index` "
                       "in place of `@unique` first"});
    } else if (!earlier || detail::fields_of(older, older.indexes[*earlier]) !=
                               detail::fields_of(newer, index)) {
        all.push_back({false, place,
                       fmt::format("gets a new index; `by_{}` fails with NotReady until all stored "
                                   "grains are in it",
                                   name)});
    }
    if (index.is_unique && !(earlier && older.indexes[*earlier].is_unique)) {
        all.push_back({false, place,
                       "becomes unique; setting a value fails with NotReady until the index is "
                       "built, and a duplicate then fails with StorageFailed on an old node"});
    }
}

} // namespace

SchemaView::SchemaView(Schema schema) : schema_(std::move(schema))
{
    json::value const* const view =
        schema_.facts.is_null() ? nullptr : schema_.facts.as_object().if_contains("view");
    if (view == nullptr) {
        return;
    }
    key_layout_ = schema_.key();
    state_layout_ = schema_.state();
    // The list is omitted if it has just one ordinary index for each column that is "indexed".
    json::value const* const listed = view->as_object().if_contains("indexes");
    for (json::value const& column : view->at("columns").as_array()) {
        auto const number_at = [&](std::size_t at) {
            return at < column.as_array().size() ? column.at(at).to_number<std::uint32_t>() : 0;
        };
        columns_.push_back({column.at(0).as_string(),
                            enum_named<ColumnType>(column_types, column.at(1)),
                            column.at(2) == "key" ? ColumnRole::key : ColumnRole::field,
                            number_at(3), number_at(4), number_at(5)});
        if (listed == nullptr && column.at(2) == "indexed") {
            indexes_.push_back({.fields = {columns_.back().name}});
        }
    }
    if (listed != nullptr) {
        std::ranges::transform(listed->as_array(), std::back_inserter(indexes_), index_of_json);
    }
    view_ = {schema_.facts.at("name").as_string(), view->at("name").as_string(),
             static_cast<std::uint32_t>(schema_.revision()), columns_, indexes_};
}

std::vector<std::string_view> SchemaView::find_unknown_columns(StoreRow const& row) const
{
    std::vector<std::string_view> names;
    if (!columns_.empty() && detail::has_failed_backfill(view_, row.columns)) {
        auto const values = detail::decode_columns(view_, row.columns);
        for (std::size_t i = 0; i < values.size(); ++i) {
            if (columns_[i].role != ColumnRole::key && !values[i]) {
                names.push_back(columns_[i].name);
            }
        }
    }
    return names;
}

detail::ColumnValues SchemaView::values_of(StoreKey const& key, StoreRow const& row,
                                           std::vector<std::string_view>* skipped) const
{
    if (columns_.empty()) {
        return {};
    }
    Type const key_type = key_layout_;
    Type const state_type = state_layout_;
    json::value const parts = json_of_key(schema_, key.key, Secrets::revealed);
    json::value state = json::object();
    try {
        if (row.revision == view_.revision && row.has_fields()) {
            state = json_of_record(state_type, row.bytes, schema_.lookup, Secrets::revealed);
        }
    } catch (Problem const&) {
        // A version with another schema has written the row, so all fields are skipped.
    }
    bool const has_key = parts.is_array() && parts.get_array().size() == key_type.members().size();
    detail::ColumnValues values;
    for (ViewColumn const& column : columns_) {
        std::size_t const at = values.size();
        json::value const* const field = state.as_object().if_contains(column.name);
        std::optional<ColumnValue> value;
        if (column.role == ColumnRole::key && has_key) {
            value = column_value_of(column.type, key_type.type_of(key_type.members()[at]),
                                    parts.at(at));
        } else if (column.role != ColumnRole::key && field != nullptr) {
            value = column_value_of(
                column.type, state_type.type_of(*state_type.find_named(column.name)), *field);
        }
        if (!value && skipped != nullptr) {
            skipped->push_back(column.name);
        }
        values.push_back(value.value_or(ColumnValue()));
    }
    return values;
}

std::vector<std::string_view> SchemaView::find_stale_columns(StoreKey const& key,
                                                             StoreRow const& row) const
{
    if (columns_.empty() || row.revision != view_.revision) {
        return {};
    }
    std::vector<std::string_view> skipped;
    detail::ColumnValues const values = values_of(key, row, &skipped);
    std::vector<std::string_view> stale = detail::find_stale_columns(view_, values, row.columns);
    std::erase_if(stale,
                  [&](std::string_view name) { return std::ranges::count(skipped, name) != 0; });
    return stale;
}

void compare_views(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    SchemaView const older(before);
    SchemaView const newer(now);
    auto const note = [&](ViewColumn const& column, std::string text) {
        all.push_back({false, fmt::format("{}.{}", now.name(), column.name), std::move(text)});
    };
    for (ViewColumn const& column : newer.view().columns) {
        ViewColumn const* const earlier = column_named(older.view(), column.name);
        bool const is_migrated = earlier != nullptr && detail::json_name(older.view(), *earlier) !=
                                                           detail::json_name(newer.view(), column);
        if (is_migrated) {
            note(column,
                 fmt::format("changes with {}; during the upgrade, a query by it fails with "
                             "NotReady on old nodes too, and an SQL view shows NULL for the rows "
                             "of the other version",
                             before.revision() != now.revision()
                                 ? "the revision"
                                 : "its type, stored name or `migrate` steps"));
        } else if (earlier != nullptr && !newer.view().name.empty() &&
                   detail::is_plain(older.view(), *earlier) &&
                   !detail::is_plain(newer.view(), column)) {
            note(column, "moves into an index; the new SQL view shows NULL for it in each row of "
                         "the old version, until the backfill has reached that row");
        }
    }
    for (ViewIndex const& index : newer.view().indexes) {
        compare_index(before, older.view(), newer.view(), index, all);
    }
    for (ViewIndex const& index : older.view().indexes) {
        if (std::string const name = detail::query_name(index);
            !detail::find_index(newer.view(), name)) {
            all.push_back(
                {false, now.name() + '.' + name,
                 fmt::format("loses its index; `by_{}` may fail on old nodes during the upgrade",
                             name)});
        }
    }
    bool const keeps_view = older.view().name == newer.view().name;
    for (ViewColumn const& column : older.view().columns) {
        ViewColumn const* const later = column_named(newer.view(), column.name);
        if (later == nullptr && keeps_view && !older.view().name.empty()) {
            note(column, fmt::format("is no longer in the SQL view `{}`", older.view().name));
        }
    }
    if (!keeps_view && !older.view().name.empty()) {
        all.push_back(
            {false, now.name(),
             fmt::format("no longer has the SQL view `{}`; check the reports that read it",
                         older.view().name)});
    }
}

void print_view_scripts(json::array const& schemas, std::string_view engine, bool as_json)
{
    auto const engines = detail::store_engines();
    auto const found = std::ranges::find(engines, engine, &detail::StoreEngine::name);
    if (found == engines.end() || found->dialect == nullptr) {
        throw Problem(fmt::format("there is no store engine '{}' that uses SQL", engine));
    }
    for (json::value const& facts : schemas) {
        SchemaView const exposed(Schema{facts});
        GrainView const& view = exposed.view();
        if (view.columns.empty()) {
            continue;
        }
        std::vector<std::string> script = detail::view_script(view, found->dialect());
        for (ViewIndex const& index : view.indexes) {
            if (index.is_unique) {
                script.push_back(
                    detail::ViewSql(view, found->dialect()).unique_index(index).create);
            }
        }
        if (!as_json) {
            std::cout << "-- " << view.type << '\n';
        }
        for (std::string const& statement : script) {
            std::cout << (as_json ? text_of({{"type", view.type}, {"sql", statement}})
                                  : statement + ';')
                      << '\n';
        }
    }
}

} // namespace janus::tool
