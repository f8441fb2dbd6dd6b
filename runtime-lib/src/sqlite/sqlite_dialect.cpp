#include "sqlite/sqlite_dialect.hpp"

#include <fmt/format.h>

#include "sqlite/row_tables.hpp"
#include "store/table_names.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

SqlPhrases sqlite_phrases()
{
    return {
        .table_prefix = "",
        .key = "key",
        .values_parameter = "?1",
        .key_parameter = "?2",
        // SQLite prefers an index to the primary key only if that index also begins with the type.
        .index_prefix = "type, ",
        // SQLite sorts if the order includes an expression that is constant.
        .orders_by_constant = false,
        .begin_writing = "BEGIN IMMEDIATE",
    };
}

class SqliteDialect final : public SqlDialect {
public:
    SqliteDialect() : SqlDialect(sqlite_phrases()) {}

    // SQLite gets a whole path, because its versions disagree on what a bare name means.
    std::string member(std::string_view object, std::string_view arrow,
                       std::string_view name) const override
    {
        return fmt::format("({} {} {})", object, arrow,
                           quote_sql(fmt::format("$.\"{}\"", name), '\''));
    }

    // SQLite has no unsigned integers, so it compares their padded digits.
    std::string comparable(ColumnType type, std::string_view object,
                           std::string_view name) const override
    {
        if (type == ColumnType::u64) {
            return fmt::format("substr('0000000000000000000' || nullif({}, 'null'), -20)",
                               member(object, "->", name));
        }
        return fmt::format("CAST({} AS {})", member(object, "->>", name),
                           type == ColumnType::real   ? "REAL"
                           : type == ColumnType::text ? "TEXT"
                                                      : "INTEGER");
    }

    std::string only_for_type(std::string_view, std::string const& value) const override
    {
        return value;
    }

    std::string shown(ColumnType type, std::string const& value) const override
    {
        if (type == ColumnType::timestamp) {
            // The text must equal that of `sql_time_text`, and `strftime` has only milliseconds.
            return fmt::format("CAST(datetime(({0} - {1}) / 1000000, 'unixepoch') || "
                               "substr(printf('.%06d', {1}), 1, CASE {0} % 1000 WHEN 0 THEN 4 ELSE "
                               "7 END) AS TEXT)",
                               value, fmt::format("(({} % 1000000 + 1000000) % 1000000)", value));
        }
        if (type == ColumnType::u64) {
            return fmt::format("CAST(substr({0}, min(20, 21 - length(ltrim({0}, '0')))) AS TEXT)",
                               value);
        }
        return value;
    }

    std::string select_rows(std::string_view table, std::string_view columns) const override
    {
        return fmt::format("SELECT key, {}, stored_at, next_reminder, ?1, ?2 FROM {}", columns,
                           table);
    }

    std::string select_any(std::string_view table, std::string_view condition,
                           std::string_view) const override
    {
        return fmt::format("{} WHERE {} LIMIT 1", select_rows(table, "NULL, NULL"), condition);
    }

    // The program moves the rows, because the shell of SQLite would continue after an error.
    std::string create_table(std::string_view grain_type) const override
    {
        return create_row_table_sql(table_name_of(grain_type));
    }

    std::string select_schema_objects(GrainView const& view) const override
    {
        ViewSql const sql(view, *this);
        return fmt::format(R"(
            SELECT name, type = 'view', type = 'index' OR instr(sql, '/* {1} */') > 0
            FROM sqlite_master WHERE type = 'index' AND name GLOB '{0}*'
                OR type = 'view' AND instr(sql, ' AS /* {0}') > 0)",
                           sql.name_prefix(), sql.view_mark());
    }

    std::vector<std::string> record_mark(std::string_view, std::string_view) const override
    {
        return {};
    }

    // SQLite has no conditional DROP, so an outdated view is left to the program, which needs no
    // further permission to replace it. The SELECT prints a message if the name is taken.
    std::vector<std::string> create_view_guarded(GrainView const& view) const override
    {
        ViewSql const sql(view, *this);
        return {fmt::format("CREATE VIEW IF NOT EXISTS {} AS /* {} */\n{}",
                            quote_sql(view.name, '"'), sql.view_mark(), sql.view_definition()),
                fmt::format("SELECT {}\nFROM sqlite_master WHERE name = {} COLLATE NOCASE"
                            " AND type <> 'trigger' AND instr(sql, ' AS /* {}') = 0",
                            quote_sql(describe_name_clash(view), '\''), quote_sql(view.name, '\''),
                            sql.name_prefix())};
    }
};

} // namespace

SqlDialect const& sqlite_dialect()
{
    static auto const* const dialect = new SqliteDialect;
    return *dialect;
}

} // namespace janus::detail
