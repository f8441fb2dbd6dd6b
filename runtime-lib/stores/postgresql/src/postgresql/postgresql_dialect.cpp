#include "postgresql/postgresql_dialect.hpp"

#include <fmt/format.h>

#include "postgresql/stored_keys.hpp"
#include "postgresql/type_tables.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

SqlPhrases postgresql_phrases()
{
    return {
        .table_prefix = "janus_",
        .values_parameter = "$1::text::jsonb",
        .key_parameter = stored_key_sql("$2::bytea"),
        .index_manner = " CONCURRENTLY",
        // PostgreSQL sorts unless the order includes an expression that is null.
        .orders_by_constant = true,
        .begin_writing = "BEGIN",
    };
}

class PostgresqlDialect final : public SqlDialect {
public:
    explicit PostgresqlDialect(Tables tables) : SqlDialect(postgresql_phrases()), tables_(tables) {}

    std::string member(std::string_view object, std::string_view arrow,
                       std::string_view name) const override
    {
        return fmt::format("({} {} {})", object, arrow, quote_sql(name, '\''));
    }

    std::string comparable(ColumnType type, std::string_view object, std::string_view name,
                           std::string_view fallback) const override
    {
        auto const cast = [&](char const* sql_type) {
            return fmt::format("CAST({} AS {})", member_or(object, "->>", name, fallback),
                               sql_type);
        };
        switch (type) {
        case ColumnType::boolean:
            return cast("boolean");
        case ColumnType::u64:
            return cast("numeric");
        case ColumnType::real:
            return cast("double precision");
        case ColumnType::text:
            return cast("text") + " COLLATE \"C\"";
        case ColumnType::timestamp:
        case ColumnType::integer:
        case ColumnType::opaque:
            break;
        }
        return cast("bigint");
    }

    // An index cannot add an interval to a time that has a zone. The seconds are added separately,
    // because an interval is multiplied by a double.
    std::string shown(ColumnType type, std::string const& value) const override
    {
        if (type != ColumnType::timestamp) {
            return value;
        }
        return fmt::format(
            "CASE WHEN {0} IS NOT NULL THEN (timestamp '1970-01-01'"
            " + {1} / 1000000 * interval '1 s' + {1} % 1000000 * interval '1 us')"
            " AT TIME ZONE interval '0' END",
            value,
            fmt::format("greatest(least({}, {}), {})", value, max_shown_time, min_shown_time));
    }

    // `exponent` is one less than the field of that name, except in a subnormal number.
    std::string real_from_bits(std::string const& bits) const override
    {
        std::string const magnitude = fmt::format("greatest({0}, ~{0})", bits);
        std::string const exponent = fmt::format("greatest(({} >> 52) - 1, 0)", magnitude);
        return fmt::format("(sign({0}::float8) * ({1} - ({2} << 52)) / (1::bigint << 52)"
                           " * power(2::float8, {2} - 1022))",
                           bits, magnitude, exponent);
    }

    std::string select_rows(std::string_view table, std::string_view columns) const override
    {
        return fmt::format("SELECT {}, {}, stored_at, next_reminder, $1::text IS NULL,"
                           " $2::bytea IS NULL FROM {} g",
                           tables_.sql(whole_key_sql()), columns, table);
    }

    // The order makes PostgreSQL use the index. Until the index is built, the order would make it
    // read all rows, although the first one probably meets the condition.
    std::string select_any(std::string_view table, std::string_view condition,
                           std::string_view order, std::string_view index_name) const override
    {
        if (tables_.has_buckets()) { // Citus would run both branches below on every shard
            return fmt::format("SELECT $1::text, $2::bytea FROM {} WHERE {} ORDER BY {} LIMIT 1",
                               table, condition, order);
        }
        return fmt::format(R"(
        SELECT $1::text, $2::bytea WHERE CASE
            WHEN (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('{0}'))
            THEN (SELECT true FROM {3} WHERE {1} ORDER BY {2} LIMIT 1)
            ELSE (SELECT true FROM {3} WHERE {1} LIMIT 1) END)",
                           index_name, condition, order, table);
    }

    std::string create_table(std::string_view grain_type) const override
    {
        return create_type_table_sql(grain_type);
    }

    std::string select_schema_objects(GrainView const& view) const override
    {
        ViewSql const sql(view, *this);
        return fmt::format(R"(
        SELECT relname::text, false, indisvalid FROM pg_index JOIN pg_class ON oid = indexrelid
        WHERE indrelid = '{2}'::regclass AND starts_with(relname, '{0}')
        UNION ALL
        SELECT relname::text, true, description = '{1}'
        FROM pg_class c JOIN pg_description ON objoid = c.oid AND classoid = c.tableoid
        WHERE relkind = 'v' AND pg_table_is_visible(c.oid)
            AND starts_with(description, '{0}'))",
                           sql.name_prefix(), sql.view_mark(), sql.table());
    }

    std::vector<std::string> record_mark(std::string_view quoted_name,
                                         std::string_view mark) const override
    {
        return {fmt::format("COMMENT ON VIEW {} IS '{}'", quoted_name, mark)};
    }

    // A view that is up to date is kept, because dropping it would lose its grants.
    std::vector<std::string> create_view_guarded(GrainView const& view) const override
    {
        ViewSql const sql(view, *this);
        std::string const name = quote_sql(view.name, '"');
        return {fmt::format(
            R"(DO $janus$
DECLARE
    existing regclass := to_regclass(quote_ident(current_schema()) || '.' || {0});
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
            quote_sql(name, '\''), sql.view_mark(), sql.name_prefix(), name,
            quote_sql(describe_name_clash(view), '\''), sql.view_definition())};
    }

private:
    Tables const tables_;
};

} // namespace

SqlDialect const& postgresql_dialect()
{
    static auto const* const dialect = new PostgresqlDialect(Tables::plain());
    return *dialect;
}

SqlDialect const& citus_dialect()
{
    static auto const* const dialect = new PostgresqlDialect(Tables::all_buckets());
    return *dialect;
}

} // namespace janus::detail
