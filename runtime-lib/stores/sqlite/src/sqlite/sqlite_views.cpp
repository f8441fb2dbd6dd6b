#include "sqlite/sqlite_views.hpp"

#include <new>
#include <set>
#include <unordered_map>

#include <sqlite3.h>

#include "sqlite/error_text.hpp"
#include "sqlite/row_tables.hpp"
#include "sqlite/sqlite_dialect.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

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
        if (!provide_table(request.view.type,
                           std::holds_alternative<UpdateSchema>(request.operation))) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        return std::visit([&](auto const& operation) { return execute(request.view, operation); },
                          request.operation);
    } catch (SqliteError const& error) {
        ViewResult result = fail(error);
        if (std::holds_alternative<UpdateSchema>(request.operation) &&
            error.code() != SQLITE_BUSY) {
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

    void add_rows(ViewResult& result, ViewStatement const& query, std::size_t limit)
    {
        SqliteStatement& statement = prepared(query.sql);
        statement.bind(1, std::string_view(query.values)).bind_blob(2, query.key);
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
        add_rows(result, sql.find_unready(page.column), 1);
        if (!result.rows.empty()) {
            result = {.refusal = ViewResult::Refusal::not_ready};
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
        add_rows(result, ViewSql(view, sqlite_dialect()).find_incomplete(search), search.limit);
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
        std::vector<SchemaObject> existing;
        SqliteStatement objects(*connection_, sqlite_dialect().select_schema_objects(view).c_str());
        while (objects.step()) {
            existing.push_back({objects.bytes(0), objects.number(1) != 0, objects.number(2) != 0});
        }
        objects.reset();
        for (std::string const& change :
             schema_changes(view, sqlite_dialect(), existing, update.only_adds)) {
            connection_->run(change.c_str());
        }
        return {StoreStatus::done};
    }

    std::string const path_;
    std::function<void()> const before_connecting_;
    TimeLeft time_left_;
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
