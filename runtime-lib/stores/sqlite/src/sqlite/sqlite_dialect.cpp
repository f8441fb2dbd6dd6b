#include "sqlite/sqlite_dialect.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "sqlite/row_tables.hpp"
#include "store/store_engine.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

SqlPhrases sqlite_phrases()
{
    return {
        .table_prefix = "",
        .values_parameter = "?1",
        .key_parameter = "?2",
        // SQLite sorts if the order includes an expression that is constant.
        .orders_by_constant = false,
        .begin_writing = "BEGIN IMMEDIATE",
    };
}

// Spells a power of two without a decimal exponent, which SQLite might round.
std::string power_of_two(int exponent)
{
    constexpr int max_shift = 62;
    std::string product = "1.0";
    for (int left = std::abs(exponent); left > 0; left -= max_shift) {
        product +=
            fmt::format(" {} (1 << {})", exponent < 0 ? '/' : '*', std::min(left, max_shift));
    }
    return product;
}

// Spells the branches of a CASE that maps each n from 0 to 7 to 2 ^ (first + n * step).
std::string eight_powers_of_two(int first, int step)
{
    std::string branches;
    for (int n = 0; n < 8; ++n) {
        branches += fmt::format(" WHEN {} THEN {}", n, power_of_two(first + n * step));
    }
    return branches;
}

// The text must equal that of `sql_time_text`, and `strftime` has only milliseconds. `datetime`
// gets the same day of the years 2001 to 2400, because some versions of SQLite miscount an earlier
// one.
std::string time_text(std::string const& microseconds)
{
    constexpr std::int64_t seconds_of_400_years = 146'097LL * 86'400;
    constexpr std::int64_t start_of_2001 = 978'307'200;
    std::string const since_year_1 = fmt::format("(max(min({}, {}), {}) + {})", microseconds,
                                                 max_shown_time, min_shown_time, -min_shown_time);
    std::string const shifted = fmt::format("datetime({} / 1000000 % {} + {}, 'unixepoch')",
                                            since_year_1, seconds_of_400_years, start_of_2001);
    return fmt::format("CAST(printf('%04d', substr({1}, 1, 4) - 2000 + {0} / 1000000 / {2} * 400)"
                       " || substr({1}, 5) || substr(printf('.%06d', {0} % 1000000), 1,"
                       " CASE 0 WHEN {0} % 1000000 THEN 0 WHEN {0} % 1000 THEN 4 ELSE 7 END)"
                       " AS TEXT)",
                       since_year_1, shifted, seconds_of_400_years);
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
    std::string comparable(ColumnType type, std::string_view object, std::string_view name,
                           std::string_view fallback) const override
    {
        if (type == ColumnType::u64) {
            return fmt::format("substr('0000000000000000000' || nullif({}, 'null'), -20)",
                               member_or(object, "->", name, fallback));
        }
        return fmt::format("CAST({} AS {})", member_or(object, "->>", name, fallback),
                           type == ColumnType::real   ? "REAL"
                           : type == ColumnType::text ? "TEXT"
                                                      : "INTEGER");
    }

    std::string shown(ColumnType type, std::string const& value) const override
    {
        if (type == ColumnType::timestamp) {
            return time_text(value);
        }
        if (type == ColumnType::u64) {
            return fmt::format("CAST(substr({0}, min(20, 21 - length(ltrim({0}, '0')))) AS TEXT)",
                               value);
        }
        return value;
    }

    // `exponent` is one less than the field of that name, except in a subnormal number. Three
    // factors apply its bits, because not every build of SQLite has `pow`.
    std::string real_from_bits(std::string const& bits) const override
    {
        static auto const& middle = *new std::string(eight_powers_of_two(-52, 32));
        static auto const& high = *new std::string(eight_powers_of_two(-1022, 256));
        std::string const magnitude = fmt::format("max({0}, ~{0})", bits);
        std::string const exponent = fmt::format("max(({} >> 52) - 1, 0)", magnitude);
        return fmt::format("CAST(1.0 * sign({0}) * ({1} - ({2} << 52)) * (1 << ({2} & 31))"
                           " * CASE ({2} >> 5) & 7{3} END * CASE {2} >> 8{4} END AS REAL)",
                           bits, magnitude, exponent, middle, high);
    }

    std::string select_rows(std::string_view table, std::string_view columns) const override
    {
        return fmt::format("SELECT key, {}, stored_at, next_reminder, ?1, ?2 FROM {}", columns,
                           table);
    }

    std::string select_any(std::string_view table, std::string_view condition, std::string_view,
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
