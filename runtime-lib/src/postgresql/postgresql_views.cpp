#include "postgresql/postgresql_views.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "postgresql/postgresql_dialect.hpp"
#include "postgresql/stored_keys.hpp"
#include "postgresql/type_tables.hpp"
#include "store/key_hash.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

class PostgresqlViews final : public ViewEngine {
public:
    PostgresqlViews(std::shared_ptr<SessionGroup> group, SharedSession& shared,
                    std::atomic<std::uint64_t> const& wanted_timeline)
        : group_(std::move(group)), shared_(shared), wanted_timeline_(wanted_timeline)
    {}

    ViewResult run(ViewRequest const& request, TimeLeft const& time_left) override
    try {
        time_left_ = time_left;
        session_ = shared_.borrow(time_left);
        ViewResult result = run_in_session(request);
        session_.reset();
        return result;
    } catch (PostgresError const& error) {
        return {.failure = {log_line_for(group_->finder.url(), error)}};
    }

private:
    ViewResult run_in_session(ViewRequest const& request)
    try {
        // The server normally ends a statement that is overdue, and the client waits for that.
        auto const is_obsolete = [this] {
            return !session_->is_usable() || time_left_() < milliseconds(-250);
        };
        server().set_limits({.max_silence = days(365), .is_obsolete = is_obsolete});
        if (std::uint64_t const wanted = wanted_timeline_;
            wanted != 0 && wanted != session_->timeline()) {
            throw PostgresError("a standby has taken over", PostgresError::Kind::disconnected);
        }
        provide_table(request.view.type);
        return std::visit([&](auto const& operation) { return execute(request.view, operation); },
                          request.operation);
    } catch (PostgresError const& error) {
        types_ = {}; // a failover may have undone the creation of a table
        ViewResult result;
        if (std::holds_alternative<UpdateSchema>(request.operation) &&
            !error.may_have_committed()) {
            constexpr std::string_view duplicate_table = "42P07";
            result.refusal = error.sqlstate() == duplicate_table ? ViewResult::Refusal::name_taken
                                                                 : ViewResult::Refusal::forbidden;
        }
        result.failure = {log_line_for(group_->finder.url(), session_->close_after(error))};
        return result;
    }

    void provide_table(std::string_view type)
    {
        if (types_.contains(type)) {
            return;
        }
        if (!find_type_table(server(), type)) {
            create_type_table(server(), type);
        }
        types_.add(std::string(type));
    }

    Pipeline& server() { return session_->server(); }

    SqlDialect const& dialect() const
    {
        return group_->has_buckets ? citus_dialect() : postgresql_dialect();
    }

    // Returns the number of statements that it has queued. The shards of Citus ignore the settings
    // of the session, and only SET LOCAL reaches them.
    std::size_t queue_begin(char const* begin)
    {
        std::vector<std::string> settings{fmt::format(
            "statement_timeout = {}", std::max<std::int64_t>(time_left_().millis(), 0) + 1)};
        if (group_->has_buckets) {
            for (char const* const feature :
                 {"enable_sort", "enable_bitmapscan", "enable_seqscan", "jit"}) {
                settings.push_back(fmt::format("{} = off", feature));
            }
        }
        server().queue(begin);
        for (std::string const& setting : settings) {
            server().queue(("SET LOCAL " + setting).c_str());
        }
        return 1 + settings.size();
    }

    // Returns the result of the last statement.
    Pipeline::Rows run_and_commit()
    {
        server().queue("COMMIT");
        return server().run().rbegin()[1];
    }

    void queue(ViewStatement const& query)
    {
        server().queue(query.sql.c_str(), {query.values, query.key});
    }

    static void add_rows(ViewResult& result, Pipeline::Rows const& rows, std::size_t limit)
    {
        for (int i = 0; i < rows.count() && result.rows.size() < limit; ++i) {
            result.rows.push_back({std::string(rows.bytes(0, i)),
                                   {std::string(rows.bytes(1, i)), std::string(rows.bytes(2, i))},
                                   {static_cast<std::int64_t>(rows.number(3, i)),
                                    static_cast<std::int64_t>(rows.number(4, i))}});
        }
    }

    // On one server, all statements see one snapshot. They need one round trip.
    ViewResult execute(GrainView const& view, SelectPage const& page)
    {
        ViewSql const sql(view, dialect());
        std::vector<ViewStatement> const ranges = sql.select(page);
        std::size_t const readiness =
            queue_begin("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        queue(sql.find_unready(page.column));
        std::ranges::for_each(ranges, [this](ViewStatement const& range) { queue(range); });
        server().queue("COMMIT");
        std::vector<Pipeline::Rows> const results = server().run();
        if (results[readiness].count() != 0) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        ViewResult result{StoreStatus::done};
        for (std::size_t i = 0; i < ranges.size(); ++i) {
            add_rows(result, results[readiness + 1 + i], page.limit);
        }
        return result;
    }

    ViewResult execute(GrainView const& view, FindIncomplete const& search)
    {
        queue_begin("BEGIN");
        queue(ViewSql(view, dialect()).find_incomplete(search));
        ViewResult result{StoreStatus::done};
        add_rows(result, run_and_commit(), search.limit);
        return result;
    }

    // Each bucket has its own transaction, so that Citus needs no two-phase commit.
    ViewResult execute(GrainView const& view, FillColumns const& fill)
    {
        if (!group_->has_buckets) {
            fill_columns(view, Tables::plain(), fill);
            return {StoreStatus::done};
        }
        server().queue("SELECT bucket FROM janus_buckets ORDER BY shard");
        Pipeline::Rows const buckets = server().run().back();
        std::map<std::size_t, FillColumns> by_shard;
        for (FillColumns::Row const& row : fill.rows) {
            by_shard[shard_of(row.key, static_cast<std::size_t>(buckets.count()))].rows.push_back(
                row);
        }
        for (auto const& [shard, part] : by_shard) {
            fill_columns(view, Tables::of_bucket(buckets.number(0, static_cast<int>(shard))), part);
        }
        return {StoreStatus::done};
    }

    // The statement never waits for a row, so it cannot deadlock with a batch of commits.
    void fill_columns(GrainView const& view, Tables tables, FillColumns const& fill)
    {
        Pipeline::Array keys(Pipeline::Array::bytea), etags, write_ids,
            indexed(Pipeline::Array::text), plain(Pipeline::Array::text);
        for (FillColumns::Row const& row : fill.rows) {
            keys.add(row.key);
            etags.add(row.etag);
            write_ids.add(row.write_id);
            indexed.add(row.columns.indexed);
            plain.add(row.columns.plain);
        }
        std::string const update = fmt::format(R"(
            WITH locked AS MATERIALIZED (
                SELECT g.key, f.indexed, f.plain
                FROM unnest($2::bytea[], $3::int8[], $4::int8[], $5::text[], $6::text[])
                    AS f(key, etag, write_id, indexed, plain),
                LATERAL (SELECT key FROM janus_grains
                         WHERE type = $1 AND key = ANY (ARRAY[{}]) AND etag = f.etag
                             AND coalesce(write_id, 0) = f.write_id /*+AND bucket = ?*/
                         FOR UPDATE SKIP LOCKED) g)
            UPDATE janus_grains g
            SET indexed_fields = l.indexed::jsonb, plain_fields = nullif(l.plain, '')::jsonb
            FROM locked l WHERE g.type = ANY (ARRAY[$1]) AND g.key = ANY (ARRAY[l.key])
                /*+AND g.bucket = ? AND length(l.key) * 0 = 0*/)",
                                               stored_key_sql("f.key"));
        queue_begin("BEGIN");
        server().queue(types_.narrow(tables, view.type).sql(update).c_str(),
                       {view.type, keys, etags, write_ids, indexed, plain});
        run_and_commit();
    }

    // The advisory lock keeps this process from taking an index that another one is still building
    // for the remains of a crash. An error releases the lock, because it closes the session.
    ViewResult execute(GrainView const& view, UpdateSchema update)
    {
        if (find_changes(view, update).empty()) {
            return {StoreStatus::done};
        }
        server().queue("SELECT pg_try_advisory_lock(hashtext('janus'), "
                       "'janus_grains'::regclass::oid::int)");
        if (server().run()[0].number(0) == 0) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        for (std::string const& change : find_changes(view, update)) {
            server().queue(change.c_str());
            server().run();
        }
        server().queue("SELECT pg_advisory_unlock(hashtext('janus'), "
                       "'janus_grains'::regclass::oid::int)");
        server().run();
        return {StoreStatus::done};
    }

    std::vector<std::string> find_changes(GrainView const& view, UpdateSchema update)
    {
        server().queue(dialect().select_schema_objects(view).c_str());
        Pipeline::Rows const rows = server().run()[0];
        std::vector<SchemaObject> existing;
        for (int i = 0; i < rows.count(); ++i) {
            existing.push_back(
                {std::string(rows.bytes(0, i)), rows.number(1, i) != 0, rows.number(2, i) != 0});
        }
        return schema_changes(view, dialect(), existing, update.only_adds);
    }

    std::shared_ptr<SessionGroup> const group_;
    SharedSession& shared_;
    std::atomic<std::uint64_t> const& wanted_timeline_;
    TimeLeft time_left_;
    TypeTables types_;
    SharedSession::Loan session_; // null between requests
};

} // namespace

std::unique_ptr<ViewEngine> make_postgresql_views(std::shared_ptr<SessionGroup> group,
                                                  SharedSession& shared,
                                                  std::atomic<std::uint64_t> const& wanted_timeline)
{
    return std::make_unique<PostgresqlViews>(std::move(group), shared, wanted_timeline);
}

} // namespace janus::detail
