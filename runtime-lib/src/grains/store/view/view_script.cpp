#include "store/view/view_script.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "postgresql/schema.hpp"
#include "sqlite/store_file.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

using Statements = std::vector<std::string>;

// A view carries this mark in a comment. It tells our views from those of other people, which are
// never dropped, and the present definition from earlier ones.
std::string mark_of_view(GrainView const& view, ViewSql const& sql)
{
    return sql.name_prefix() + fingerprint_of(std::string(view.name) + sql.view_definition());
}

// An index that is missing is built before an obsolete one is dropped, so that the older version of
// the program keeps its indexes for as long as possible.
void add_index_changes(Statements& changes, ViewSql const& sql, SqlEngine engine,
                       std::vector<SchemaObject> const& existing)
{
    std::string_view const manner = engine == SqlEngine::postgresql ? " CONCURRENTLY" : "";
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
void add_view_changes(Statements& changes, GrainView const& view, SqlEngine engine,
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
        ViewSql const sql(view, engine);
        std::string const name = quote_sql(view.name, '"');
        std::string const mark = mark_of_view(view, sql);
        steps.push_back(
            fmt::format("CREATE VIEW {} AS /* {} */\n{}", name, mark, sql.view_definition()));
        if (engine == SqlEngine::postgresql) {
            steps.push_back(fmt::format("COMMENT ON VIEW {} IS '{}'", name, mark));
        }
    }
    if (!steps.empty()) {
        changes.emplace_back(engine == SqlEngine::sqlite ? "BEGIN IMMEDIATE" : "BEGIN");
        changes.insert(changes.end(), steps.begin(), steps.end());
        changes.emplace_back("COMMIT");
    }
}

// SQLite has no conditional DROP, so an outdated view is left to the program, which needs no
// further permission to replace it. The SELECT prints a message if the name is taken.
Statements guarded_sqlite_view(GrainView const& view)
{
    ViewSql const sql(view, SqlEngine::sqlite);
    return {fmt::format("CREATE VIEW IF NOT EXISTS {} AS /* {} */\n{}", quote_sql(view.name, '"'),
                        mark_of_view(view, sql), sql.view_definition()),
            fmt::format("SELECT {}\nFROM sqlite_master WHERE name = {} COLLATE NOCASE"
                        " AND type <> 'trigger' AND instr(sql, ' AS /* {}') = 0",
                        quote_sql(describe_name_clash(view), '\''), quote_sql(view.name, '\''),
                        sql.name_prefix())};
}

// A view that is up to date is kept, because dropping it would lose its grants.
Statements guarded_postgresql_view(GrainView const& view)
{
    ViewSql const sql(view, SqlEngine::postgresql);
    std::string const name = quote_sql(view.name, '"');
    return {fmt::format(R"(DO $janus$
DECLARE
    existing regclass := to_regclass({0});
    mark text := coalesce(obj_description(existing, 'pg_class'), '');
BEGIN
IF mark = '{1}' THEN
    RETURN;
ELSIF starts_with(mark, '{2}') THEN
    DROP VIEW {3};
ELSIF existing IS NOT NULL THEN
    RAISE duplicate_table USING MESSAGE = {4};
END IF;
CREATE VIEW {3} AS {5};
COMMENT ON VIEW {3} IS '{1}';
END $janus$)",
                        quote_sql(name, '\''), mark_of_view(view, sql), sql.name_prefix(), name,
                        quote_sql(describe_name_clash(view), '\''), sql.view_definition())};
}

// Makes `existing` look as if no other version had created anything, so that nothing is dropped.
void ignore_other_versions(std::vector<SchemaObject>& existing, GrainView const& view,
                           SqlEngine engine)
{
    std::vector<ViewIndex> const wanted = ViewSql(view, engine).indexes();
    std::erase_if(existing, [&](SchemaObject const& object) {
        return object.is_view ? object.name != view.name
                              : std::ranges::count(wanted, object.name, &ViewIndex::name) == 0;
    });
    for (SchemaObject& object : existing) {
        object.is_usable = object.is_usable || object.is_view;
    }
}

} // namespace

std::string schema_objects_sql(GrainView const& view, SqlEngine engine)
{
    ViewSql const sql(view, engine);
    if (engine == SqlEngine::sqlite) {
        return fmt::format(R"(
            SELECT name, type = 'view', type = 'index' OR instr(sql, '/* {1} */') > 0
            FROM sqlite_master WHERE type = 'index' AND name GLOB '{0}*'
                OR type = 'view' AND instr(sql, ' AS /* {0}') > 0)",
                           sql.name_prefix(), mark_of_view(view, sql));
    }
    return fmt::format(R"(
        SELECT relname::text, false, indisvalid FROM pg_index JOIN pg_class ON oid = indexrelid
        WHERE indrelid = 'janus_grains'::regclass AND starts_with(relname, '{0}')
        UNION ALL
        SELECT relname::text, true, description = '{1}'
        FROM pg_class c JOIN pg_description ON objoid = c.oid AND classoid = c.tableoid
        WHERE relkind = 'v' AND pg_table_is_visible(c.oid) AND starts_with(description, '{0}'))",
                       sql.name_prefix(), mark_of_view(view, sql));
}

// The format is raised, because a version of Janus that does not know the JSON objects would leave
// stale values in them. Until a program has exposed a field, such a version can still be used.
Statements schema_changes(GrainView const& view, SqlEngine engine,
                          std::vector<SchemaObject> existing, bool only_adds)
{
    if (only_adds) {
        ignore_other_versions(existing, view, engine);
    }
    Statements changes;
    add_index_changes(changes, ViewSql(view, engine), engine, existing);
    add_view_changes(changes, view, engine, existing);
    if (!changes.empty()) {
        changes.insert(
            changes.begin(),
            engine == SqlEngine::sqlite
                ? fmt::format("PRAGMA user_version={}", sqlite_format_with_views)
                : fmt::format("INSERT INTO janus_format VALUES ({}) ON CONFLICT DO NOTHING",
                              postgresql_format_with_views));
    }
    return changes;
}

Statements view_script(GrainView const& view, SqlEngine engine)
{
    // The view counts as present here, because its statements need a guard.
    SchemaObject const present{std::string(view.name), true, true};
    Statements script = schema_changes(view, engine, {present}, false);
    if (engine == SqlEngine::postgresql) {
        script.insert(script.begin(), add_field_columns_sql);
    }
    if (!view.name.empty()) {
        std::ranges::copy(engine == SqlEngine::sqlite ? guarded_sqlite_view(view)
                                                      : guarded_postgresql_view(view),
                          std::back_inserter(script));
    }
    return script;
}

std::string describe_name_clash(GrainView const& view)
{
    return fmt::format("the view `{}` of {} cannot be created, because the database has another "
                       "table or view of that name; rename that object, or change `@view`",
                       view.name, view.type);
}

} // namespace janus::detail
