#include "postgresql/database_watch.hpp"

#include <utility>

#include <fmt/format.h>

#include "postgresql/stored_keys.hpp"
#include "store/replaced_store.hpp"

namespace janus::detail {

namespace {

StoreRow watched_row_in(Pipeline::Rows const& found)
{
    StoreRow row;
    if (found.count() != 0) {
        row.has_state = found.number(0) != 0;
        row.etag = found.number(1);
        row.write_id = found.number(2);
        row.stored_at = static_cast<std::int64_t>(found.number(3));
        row.revision = static_cast<std::uint32_t>(found.number(4));
        row.owner = found.number(5);
    }
    return row;
}

bool is_damaged_page(PostgresError const& error)
{
    return error.sqlstate().starts_with("XX");
}

std::string watched_row_source(Tables const& tables)
{
    return tables.sql(
        fmt::format("FROM janus_grains WHERE type = $1 AND key = {} /*+AND bucket = ?*/",
                    stored_key_sql("$2::bytea")));
}

// The row is read through `janus_grains`, because a failover may have undone its partition too.
void queue_watched_row(Pipeline& server, Tables const& tables, StoreKey const& key)
{
    auto const make_sql = [&] {
        return "SELECT bytes IS NOT NULL, etag, write_id, stored_at, revision, owner " +
               watched_row_source(tables);
    };
    server.queue_cached(tables.key_of("watched_row"), make_sql, {key.type, key.key});
}

// The server resolves the name again when the table has been replaced. Citus creates a worker's
// tables again whenever it repairs its metadata, so their ids mean nothing.
std::string table_id_sql(Tables const& all)
{
    return all.sql("/*-'janus_grains'::regclass::oid::bigint*//*+0::bigint*/");
}

} // namespace

Tables DatabaseWatch::tables_of(StoreKey const& key) const
{
    Tables const* const only = std::get_if<Tables>(&tables_);
    return only != nullptr ? *only : std::get<TablesOfKey>(tables_)(key);
}

bool DatabaseWatch::is_check_due()
{
    LockGuard const guard(lock_);
    return writes_.is_check_due(time_since_boot());
}

// A guard divides by zero, because plain SQL has no other way to fail a transaction.
bool DatabaseWatch::queue_guard(Pipeline& server, TypeTables const& types)
{
    LockGuard const guard(lock_);
    if (!writes_.all().empty()) {
        KnownWrites::Write const& write = writes_.all().back();
        Tables const all = tables_of(write.key);
        Tables const own = types.narrow(all, write.key.type);
        auto const make_sql = [&] {
            return fmt::format("SELECT 1 / count(*) {} AND {} = $3"
                               " AND (etag > $4 OR etag = $4 AND coalesce(write_id, 0) = $5)",
                               watched_row_source(own), table_id_sql(all));
        };
        server.queue_cached(own.key_of("guard_row"), make_sql,
                            {write.key.type, write.key.key, table_, write.etag, write.write_id});
    } else if (table_ != 0) {
        auto const make_sql = [this] {
            return fmt::format("SELECT 1 / ({} = $1)::int",
                               table_id_sql(std::get<Tables>(tables_)));
        };
        server.queue_cached("guard_table", make_sql, {table_});
    } else {
        return false;
    }
    return true;
}

// A commit on a former primary can end after another session has checked the new one.
void DatabaseWatch::note(Session const& session, BatchingStore::Requests requests)
{
    LockGuard const guard(lock_);
    if (session.timeline() == timeline_) {
        writes_.note(requests);
    } else {
        writes_.note_in_doubt(requests);
    }
}

void DatabaseWatch::note_in_doubt(BatchingStore::Requests requests)
{
    LockGuard const guard(lock_);
    writes_.note_in_doubt(requests);
}

void DatabaseWatch::forget()
{
    LockGuard const guard(lock_);
    writes_ = {};
}

bool DatabaseWatch::may_be_from_guard(PostgresError const& error)
{
    constexpr std::string_view division_by_zero = "22012";
    return error.sqlstate() == division_by_zero || is_damaged_page(error);
}

void DatabaseWatch::check(Session& session, Log& log, std::uint64_t owner, bool writes_back)
try {
    LockGuard const guard(lock_);
    Pipeline& server = session.server();
    if (timeline_ != 0 && !seen_timelines_.contains(session.timeline()) &&
        is_recovered_to_target(server)) {
        exit_for_replaced_store(log, store_, "its server was recovered to a point in time");
    }
    for (KnownWrites::Write const& write : writes_.all()) {
        queue_watched_row(server, tables_of(write.key), write.key);
    }
    Tables const* const only = std::get_if<Tables>(&tables_);
    Tables const all = only != nullptr ? *only : Tables::all_buckets();
    std::string const mark =
        all.sql("/*-(SELECT restore FROM janus_format LIMIT 1)*//*+0::bigint*/");
    server.queue(fmt::format("SELECT {}, {}", table_id_sql(all), mark).c_str());
    std::vector<Pipeline::Rows> const results = server.run();
    is_restore_unfinished_ = results.back().number(1) != 0;
    std::uint64_t const former_table = std::exchange(table_, results.back().number(0));
    if (former_table != 0 && former_table != table_) {
        exit_for_replaced_store(log, store_, "its tables were created again");
    }

    std::vector<StoreRow> rows;
    for (std::size_t i = 0; i + 1 < results.size(); ++i) {
        rows.push_back(watched_row_in(results[i]));
    }
    bool const has_failed_over = timeline_ != session.timeline();
    timeline_ = session.timeline();
    seen_timelines_.insert(timeline_);
    auto const tolerated =
        has_failed_over && writes_back ? KnownWrites::Loss::recent : KnownWrites::Loss::none;
    if (writes_.check(rows, owner, time_since_boot()) > tolerated) {
        exit_for_replaced_store(log, store_, KnownWrites::loss_text);
    }
} catch (PostgresError const& error) {
    // A damaged page must fail only the requests that need it.
    LockGuard const guard(lock_);
    if (!is_damaged_page(error) || writes_.all().empty()) {
        throw;
    }
    writes_ = {};
}

// A standby can inherit a recovery target with the files of its primary, but a standby has also
// received a part of the log by streaming.
bool is_recovered_to_target(Pipeline& server)
try {
    server.queue(R"(
        SELECT FROM unnest(ARRAY['', '_lsn', '_name', '_time', '_xid']) suffix
        WHERE current_setting('recovery_target' || suffix, true) <> '')");
    if (server.run().back().count() == 0) {
        return false;
    }
    server.queue(
        "SELECT pg_last_wal_replay_lsn() IS NOT NULL AND pg_last_wal_receive_lsn() IS NULL");
    return server.run().back().number(0) != 0;
} catch (PostgresError const& error) {
    if (error.may_have_committed()) { // the connection has failed
        throw;
    }
    return false;
}

} // namespace janus::detail
