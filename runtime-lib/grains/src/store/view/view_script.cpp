#include "store/view/view_script.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

using Statements = std::vector<std::string>;

// An index that is missing is built before an obsolete one is dropped, so that the older version of
// the program keeps its indexes for as long as possible.
void add_index_changes(Statements& changes, ViewSql const& sql, SqlDialect const& dialect,
                       std::vector<SchemaObject> const& existing)
{
    std::string_view const manner = dialect.phrases.index_manner;
    auto const drop = [&](std::string const& name) {
        changes.push_back(fmt::format("DROP INDEX{} IF EXISTS {}", manner, quote_sql(name, '"')));
    };
    std::vector<ViewIndex> const wanted = sql.indexes();
    for (ViewIndex const& index : wanted) {
        auto const found = std::ranges::find(existing, index.name, &SchemaObject::name);
        if (found != existing.end() && !found->is_usable) {
            drop(index.name);
        }
        if (found == existing.end() || !found->is_usable) {
            changes.push_back(fmt::format("CREATE INDEX{} IF NOT EXISTS {} {}", manner, index.name,
                                          index.definition));
        }
    }
    for (SchemaObject const& object : existing) {
        if (!object.is_view && std::ranges::count(wanted, object.name, &ViewIndex::name) == 0) {
            drop(object.name);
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
    std::vector<ViewIndex> const wanted = ViewSql(view, dialect).indexes();
    std::erase_if(existing, [&](SchemaObject const& object) {
        return object.is_view ? object.name != view.name
                              : std::ranges::count(wanted, object.name, &ViewIndex::name) == 0;
    });
    for (SchemaObject& object : existing) {
        object.is_usable = object.is_usable || object.is_view;
    }
}

} // namespace

Statements schema_changes(GrainView const& view, SqlDialect const& dialect,
                          std::vector<SchemaObject> existing, bool only_adds)
{
    if (only_adds) {
        ignore_other_versions(existing, view, dialect);
    }
    Statements changes;
    add_index_changes(changes, ViewSql(view, dialect), dialect, existing);
    add_view_changes(changes, view, dialect, existing);
    return changes;
}

Statements view_script(GrainView const& view, SqlDialect const& dialect)
{
    // The view counts as present here, because its statements need a guard.
    SchemaObject const present{std::string(view.name), true, true};
    Statements script = schema_changes(view, dialect, {present}, false);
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
