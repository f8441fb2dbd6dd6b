#include "postgresql/connection/search_path.hpp"

#include <fmt/format.h>

namespace janus::detail {

namespace {

// `current_schema()` would skip a schema that is misspelled or that the role may not use. Only
// "$user" may be missing, because it begins the default path.
constexpr char const* first_schema_query = R"sql(
    WITH entries AS (
        SELECT coalesce(replace(part[1], '""', '"'), lower(part[2] COLLATE "C")) AS entry, place
        FROM regexp_matches(current_setting('search_path'), '"((?:[^"]|"")*)"|([^",\s]+)', 'g')
            WITH ORDINALITY AS parts(part, place))
    SELECT coalesce(nspname::text, entry), has_schema_privilege(oid, 'USAGE')
    FROM entries LEFT JOIN pg_namespace
        ON nspname = CASE entry WHEN '$user' THEN current_user ELSE entry::name END
    WHERE entry NOT IN ('pg_catalog', 'pg_temp') AND (entry <> '$user' OR oid IS NOT NULL)
    ORDER BY place LIMIT 1)sql";

constexpr char const* visible_tables_query = R"(
    SELECT relname::text, nspname::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE c.oid IN (to_regclass('janus_format'), to_regclass('janus_members'))
        AND has_table_privilege(c.oid, 'SELECT'))";

} // namespace

SearchPath::SearchPath(Pipeline& server)
{
    server.queue(first_schema_query);
    server.queue(visible_tables_query);
    std::vector<Pipeline::Rows> const results = server.run();
    Pipeline::Rows const& first = results[0];
    if (first.count() == 0) {
        throw PostgresError("its search_path names no schema", PostgresError::Kind::refused,
                            "Set search_path to the schema of the store.");
    }
    schema_ = first.bytes(0);
    if (first.number(1) == 0) {
        throw PostgresError(
            fmt::format("its search_path begins with the schema '{}', which {}", schema_,
                        first.is_null(1) ? "does not exist" : "the user may not use"),
            PostgresError::Kind::refused,
            "Create that schema and grant USAGE on it, or change the search_path.");
    }
    Pipeline::Rows const& tables = results[1];
    for (int row = 0; row < tables.count(); ++row) {
        if (tables.bytes(1, row) != schema_) {
            later_schemas_.emplace(tables.bytes(0, row), tables.bytes(1, row));
        }
    }
}

void SearchPath::queue_restriction(Pipeline& server) const
{
    server.queue("SELECT set_config('search_path', quote_ident($1), false)", {schema_});
}

void SearchPath::require_unambiguous(std::string const& table) const
{
    if (auto const later = later_schemas_.find(table); later != later_schemas_.end()) {
        throw PostgresError(
            fmt::format("its search_path begins with the schema '{}', but the table {} is in the "
                        "schema '{}', which may belong to another service",
                        schema_, table, later->second),
            PostgresError::Kind::refused,
            "Name only the schema that you mean, with options=-csearch_path%3DNAME in the URL.");
    }
}

} // namespace janus::detail
