// SqliteDialect spells the SQL of views and their indexes. SqliteViews runs the requests for views
// with that SQL, on a connection of its own.
#include "sqlite/sqlite_views.hpp"

#include <algorithm>
#include <cstdlib>
#include <new>
#include <set>
#include <unordered_map>

#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/grain_rows.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/hashes.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

// -- the dialect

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
        .indexes_whole_text = true,
        .failure = "json_extract(length(key), {})",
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
// one. See tests/upstream/sqlite_3_40_has_a_leap_day_in_the_year_300.sh.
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
    std::string comparable(ColumnType type, JsonPaths const& paths) const override
    {
        if (type == ColumnType::u64) {
            return fmt::format("substr('0000000000000000000' || nullif({}, 'null'), -20)",
                               first_member(paths, "->"));
        }
        return fmt::format("CAST({} AS {})", first_member(paths, "->>"),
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

    std::string is_valid(std::string_view index_name) const override
    {
        return fmt::format("EXISTS (SELECT 1 FROM sqlite_master WHERE name = '{}')", index_name);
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

    std::vector<std::string> create_view(GrainView const& view, bool is_outdated) const override
    {
        ViewSql const sql(view, *this);
        std::string const name = quote_sql(view.name, '"');
        std::string const create = fmt::format("CREATE VIEW {} AS /* {} */\n{}", name,
                                               sql.view_mark(), sql.view_definition());
        return is_outdated ? std::vector{"DROP VIEW IF EXISTS " + name, create}
                           : std::vector{create};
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

// -- requests

namespace {

class SqliteViews final : public ViewEngine {
public:
    SqliteViews(std::string path, std::function<void()> before_connecting)
        : path_(std::move(path)), before_connecting_(std::move(before_connecting))
    {}

    ViewResult run(ViewRequest const& request, TimeLeft const& time_left) override
    try {
        time_left_ = time_left;
        if (!connection_) {
            connect();
        }
        // A write that outgrows the cache writes and reads the same pages many times.
        bool const writes =
            request.changes_schema() || std::holds_alternative<FillColumns>(request.operation);
        if (std::exchange(has_large_cache_, writes) != writes) {
            connection_->run(writes ? large_cache_sql : "PRAGMA cache_size=-2000");
        }
        if (!provide_table(request.view.type,
                           std::holds_alternative<UpdateSchema>(request.operation))) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        return std::visit([&](auto const& operation) { return execute(request.view, operation); },
                          request.operation);
    } catch (SqliteError const& error) {
        ViewResult result = fail(error);
        if (error.code() == SQLITE_CONSTRAINT) {
            result.refusal = ViewResult::Refusal::duplicate;
        } else if (request.changes_schema() && error.code() != SQLITE_BUSY) {
            // SQLite has no error code for a name that is taken.
            bool const is_taken = std::string_view(error.what()).ends_with("already exists");
            result.refusal =
                is_taken ? ViewResult::Refusal::name_taken : ViewResult::Refusal::forbidden;
        }
        return result;
    } catch (std::bad_alloc const&) {
        return fail(SqliteError(SQLITE_NOMEM, "out of memory"));
    }

private:
    // Nothing here needs a sync, because the backfill repeats whatever a power cut has undone.
    void connect()
    {
        constexpr int steps_between_checks = 10'000; // about 0.2 ms
        before_connecting_();
        connection_.emplace(path_);
        has_large_cache_ = false;
        connection_->wait_when_busy();
        connection_->run("PRAGMA synchronous=NORMAL");
        auto const is_overdue = [](void* self) {
            return static_cast<SqliteViews*>(self)->time_left_() <= Duration() ? 1 : 0;
        };
        sqlite3_progress_handler(connection_->handle(), steps_between_checks, is_overdue, this);
    }

    // Returns false if the type has no table of its own yet. Only UpdateSchema has the time to move
    // many rows there.
    bool provide_table(std::string_view type, bool is_schema_update)
    {
        constexpr std::int64_t max_quick_move = 10'000;
        if (types_with_table_.contains(type)) {
            return true;
        }
        if (!has_own_table(*connection_, type)) {
            if (!is_schema_update && has_more_shared_rows(*connection_, type, max_quick_move)) {
                return false;
            }
            move_to_own_table(*connection_, type);
        }
        types_with_table_.emplace(type);
        return true;
    }

    ViewResult fail(SqliteError const& error)
    {
        types_with_table_.clear();
        statements_.clear();
        connection_.reset(); // also ends the transaction
        return {.failure = {log_line_for(path_, error)}};
    }

    // A statement has no arguments in its text, so the program's views limit their number. SQLite
    // plans a statement again after any change of the schema.
    SqliteStatement& prepared(std::string const& sql)
    {
        return statements_.try_emplace(sql, *connection_, sql.c_str()).first->second;
    }

    SqliteStatement& bound(ViewStatement const& query)
    {
        return prepared(query.sql).bind(1, std::string_view(query.values)).bind_blob(2, query.key);
    }

    // Returns the first column of the first row, if there is a row.
    static std::optional<std::int64_t> first_number(SqliteStatement& statement)
    {
        std::optional<std::int64_t> number;
        if (statement.step()) {
            number = statement.number(0);
        }
        statement.reset();
        return number;
    }

    void add_rows(ViewResult& result, ViewStatement const& query, std::size_t limit)
    {
        SqliteStatement& statement = bound(query);
        while (result.rows.size() < limit && statement.step()) {
            result.rows.push_back({statement.bytes(0),
                                   {statement.bytes(1), statement.bytes(2)},
                                   {RowTime(statement.number(3)), RowTime(statement.number(4))}});
        }
        statement.reset();
    }

    ViewResult execute(GrainView const& view, SelectPage const& page)
    {
        ViewSql const sql(view, sqlite_dialect());
        ViewResult result{StoreStatus::done};
        prepared("BEGIN").run();
        if (first_number(bound(sql.find_unready(page)))) {
            result = {.refusal = ViewResult::Refusal::not_ready};
        } else if (page.purpose == SelectPage::Purpose::count) {
            result.count = first_number(bound(sql.select(page).front())).value_or(0);
        } else {
            for (ViewStatement const& range : sql.select(page)) {
                add_rows(result, range, page.limit);
            }
        }
        prepared("COMMIT").run();
        return result;
    }

    ViewResult execute(GrainView const& view, FindIncomplete const& search)
    {
        ViewResult result{StoreStatus::done};
        ViewStatement const query = ViewSql(view, sqlite_dialect()).find_incomplete(search);
        if (search.counts) {
            result.count = first_number(bound(query)).value_or(0);
        } else if (!search.wants_states) {
            add_rows(result, query, search.limit);
        } else {
            SqliteStatement& rows = bound(query);
            auto const number = [&](int at) { return static_cast<std::uint64_t>(rows.number(at)); };
            for (StoreKey key{std::string(view.type), {}}; rows.step();) {
                StoreRow row{.has_state = true,
                             .bytes = rows.bytes(3),
                             .etag = number(4),
                             .write_id = number(5),
                             .stored_at = RowTime(rows.number(8)),
                             .revision = static_cast<std::uint32_t>(number(6)),
                             .checksum = number(7),
                             .next_reminder = RowTime(rows.number(9)),
                             .columns = {rows.bytes(1), rows.bytes(2)}};
                key.key = rows.bytes(0);
                row.checksum = written_checksum(key, row);
                result.rows.push_back({key.key});
                result.states.push_back(std::move(row));
            }
            rows.reset();
        }
        return result;
    }

    ViewResult execute(GrainView const&, FindBacklogs const& search)
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& view : search.views) {
            if (!provide_table(view.type, false) ||
                !execute(view, FindIncomplete{{}, 1}).rows.empty()) {
                result.rows.push_back({std::string(view.type)});
            }
        }
        return result;
    }

    ViewResult execute(GrainView const& view, FillColumns const& fill)
    {
        connection_->run("BEGIN IMMEDIATE");
        std::string const sql = "UPDATE " + ViewSql(view, sqlite_dialect()).table() +
                                " SET indexed_fields = ?, plain_fields = nullif(?, '')"
                                " WHERE type = ? AND key = ? AND etag = ? AND write_id = ?";
        SqliteStatement update(*connection_, sql.c_str());
        for (FillColumns::Row const& row : fill.rows) {
            update.bind(1, std::string_view(row.columns.indexed));
            update.bind(2, std::string_view(row.columns.plain));
            update.bind(3, view.type).bind_blob(4, row.key);
            update.bind(5, row.etag).bind(6, row.write_id).run();
        }
        connection_->run("COMMIT");
        return {StoreStatus::done};
    }

    static ViewResult execute(GrainView const&, CopyColumns const&)
    {
        return {.refusal = ViewResult::Refusal::forbidden};
    }

    ViewResult execute(GrainView const& view, UpdateSchema update)
    {
        SqliteDialect dialect;
        ViewSql const sql(view, dialect);
        // Without the indexes, the search for each unfilled column would read the whole table.
        for (SqlIndex const& index : sql.indexes()) {
            connection_->run(index.create.c_str());
        }
        for (ViewColumn const& column : view.columns) {
            if (!view.name.empty() && column.type != ColumnType::opaque &&
                !is_plain(view, column) && first_number(prepared(sql.find_unfilled({column})))) {
                dialect.unfilled_columns.push_back(column.name);
            }
        }
        // Whether the present view is outdated depends on the unfilled columns.
        std::vector<SchemaObject> existing;
        SqliteStatement objects(*connection_, dialect.select_schema_objects(view).c_str());
        while (objects.step()) {
            existing.push_back({objects.bytes(0), objects.number(1) != 0, objects.number(2) != 0});
        }
        for (std::string const& change : schema_changes(view, dialect, existing, update)) {
            connection_->run(change.c_str());
        }
        return {StoreStatus::done};
    }

    // A failed build leaves nothing behind, but blocks all writers, which the search does not.
    ViewResult execute(GrainView const& view, BuildUniqueIndex build)
    {
        ViewSql const sql(view, sqlite_dialect());
        SqlIndex const index = sql.unique_index(view.indexes[build.index]);
        if (first_number(prepared("SELECT 1 WHERE " + sqlite_dialect().is_valid(index.name)))) {
            return {StoreStatus::done};
        }
        if (first_number(bound(sql.find_unready({.index = build.index})))) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        ViewResult duplicates{.refusal = ViewResult::Refusal::duplicate};
        add_rows(duplicates, sql.find_duplicates(view.indexes[build.index]), build.max_rows);
        if (!duplicates.rows.empty()) {
            return duplicates;
        }
        connection_->run(index.create.c_str());
        return {StoreStatus::done};
    }

    std::string const path_;
    std::function<void()> const before_connecting_;
    TimeLeft time_left_;
    bool has_large_cache_ = false;
    std::set<std::string, std::less<>> types_with_table_;
    std::optional<SqliteConnection> connection_;
    std::unordered_map<std::string, SqliteStatement> statements_; // by their text
};

} // namespace

std::unique_ptr<ViewEngine> make_sqlite_views(std::string path,
                                              std::function<void()> before_connecting)
{
    return std::make_unique<SqliteViews>(std::move(path), std::move(before_connecting));
}

} // namespace janus::detail
