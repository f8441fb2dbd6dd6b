#include "sql/memory_views.hpp"

#include <map>

#include <janus/detail/grain/grain_base.hpp>

#include "activation/grain_host.hpp"
#include "sql/errors.hpp"
#include "sql/pool.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "sqlite/sqlite_views.hpp"
#include "store/view/view_request.hpp"
#include "store/view/view_sql.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

/// Makes a database show a snapshot of the store. Only the user of the pool's one connection may
/// use it.
struct ViewTables {
    using Rows = std::map<std::string, StoreColumns>; // by key

    void update(SqliteConnection& connection)
    {
        if (connection.number("SELECT count(*) FROM sqlite_master") == 0) {
            create(connection);
        }
        for (std::size_t index = 0; index < views.size(); ++index) {
            update_table(connection, views[index], copied[index], wanted[index]);
        }
    }

    void create(SqliteConnection& connection)
    {
        copied.assign(views.size(), {});
        for (GrainView const& view : views) {
            for (std::string const& statement : view_script(view, sqlite_dialect())) {
                connection.run(statement.c_str());
            }
        }
    }

    // A row keeps its rowid when it changes, as it does in a real store.
    static void update_table(SqliteConnection& connection, GrainView const& view, Rows& present,
                             Rows const& snapshot)
    {
        if (present == snapshot) {
            return;
        }
        std::string const table = ViewSql(view, sqlite_dialect()).table();
        std::string const removal = "DELETE FROM " + table + " WHERE type = ?1 AND key = ?2";
        std::string const change =
            "INSERT INTO " + table +
            " (type, key, etag, epoch, owner, write_id, revision, stored_at, indexed_fields,"
            " plain_fields) VALUES (?1, ?2, 0, 0, 0, 0, 0, 0, nullif(?3, ''), nullif(?4, ''))"
            " ON CONFLICT (type, key) DO UPDATE"
            " SET indexed_fields = nullif(?3, ''), plain_fields = nullif(?4, '')";
        SqliteStatement remove(connection, removal.c_str());
        SqliteStatement write(connection, change.c_str());
        for (auto const& [key, columns] : present) {
            if (!snapshot.contains(key)) {
                remove.bind(1, view.type).bind_blob(2, key).run();
            }
        }
        for (auto const& [key, columns] : snapshot) {
            if (auto const old = present.find(key);
                old == present.end() || old->second != columns) {
                write.bind(1, view.type).bind_blob(2, key);
                write.bind(3, std::string_view(columns.indexed));
                write.bind(4, std::string_view(columns.plain)).run();
            }
        }
        present = snapshot;
    }

    std::vector<GrainView> views;
    // These have one element for each view.
    std::vector<Rows> copied;
    std::vector<Rows> wanted;
};

class MemoryViews final : public SqlSource {
public:
    MemoryViews(GrainHost& host, SqlOptions options, bool is_simulated) : host_(host)
    {
        for (GrainType const* const type : host.types()) {
            if (type->exposed != nullptr && !type->exposed->view.name.empty()) {
                tables_->views.push_back(type->exposed->view);
            }
        }
        auto update = [tables = tables_](SqliteConnection& to) { tables->update(to); };
        pool_ = std::make_shared<SqlPool>(copy_connector(update, options, is_simulated), 1,
                                          is_simulated);
    }

    // A session of the views runs one statement, because it has no transactions. The store is read
    // before the connection is taken, so that its delays do not add up.
    Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) override
    {
        Completion<ViewResult> const reading;
        host_.store().features().views->use_view({{}, CopyColumns{tables_->views}},
                                                 reading.callback());
        Task<bool> waiting = reading.wait(deadline_in(options.timeout.millis()), WaitsFor::io);
        bool const has_ended = co_await waiting;
        if (!has_ended || reading.result().status != StoreStatus::done) {
            throw lost_sql_reply(false, "the store is not available");
        }
        auto acquiring = pool_->acquire(options);
        std::unique_ptr<SqlSession> session = co_await acquiring;
        tables_->wanted = std::move(reading.result().columns_by_view);
        co_return std::move(session);
    }

private:
    GrainHost& host_;
    std::shared_ptr<ViewTables> const tables_ = std::make_shared<ViewTables>();
    std::shared_ptr<SqlPool> pool_;
};

} // namespace

std::shared_ptr<SqlSource> source_of_memory_views(GrainHost& host, SqlOptions options,
                                                  bool is_simulated)
{
    return std::make_shared<MemoryViews>(host, options, is_simulated);
}

} // namespace janus::detail
