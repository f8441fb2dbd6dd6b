#include "postgresql/row_export.hpp"

#include <fmt/format.h>

#include "postgresql/citus/coordinator.hpp"
#include "postgresql/connection/connection_url.hpp"
#include "postgresql/connection/session.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/stored_keys.hpp"

namespace janus::detail {

namespace {

// One page of large states may keep the server silent for a while.
constexpr Duration export_timeout = seconds(60);

void visit_postgresql_rows(Pipeline& server, Tables tables, RowVisitor const& visit)
{
    std::string const cursor = fmt::format(R"(
        DECLARE exported CURSOR FOR
        SELECT type, {}, bytes || coalesce((
                SELECT string_agg(c.bytes, '' ORDER BY c.etag) FROM janus_changes c
                WHERE c.type = g.type AND c.key = g.key /*+AND c.bucket = ?*/), ''),
            etag, stored_at, revision, checksum, next_reminder
        FROM janus_grains g WHERE etag <> 0 /*+AND bucket = ?*/)",
                                           whole_key_sql());
    server.queue(tables.sql(cursor).c_str());
    for (;;) {
        server.queue("FETCH 256 FROM exported");
        Pipeline::Rows const page = server.run().back();
        if (page.count() == 0) {
            server.queue("CLOSE exported");
            server.run();
            return;
        }
        for (int at = 0; at < page.count(); ++at) {
            visit({std::string(page.bytes(0, at)), std::string(page.bytes(1, at))},
                  {.has_state = !page.is_null(2, at),
                   .bytes = std::string(page.bytes(2, at)),
                   .etag = page.number(3, at),
                   .stored_at = static_cast<std::int64_t>(page.number(4, at)),
                   .revision = static_cast<std::uint32_t>(page.number(5, at)),
                   .checksum = page.number(6, at),
                   .next_reminder = static_cast<std::int64_t>(page.number(7, at))});
        }
    }
}

void begin_snapshot(Session& session)
{
    session.server().queue("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    session.server().queue("SELECT 1"); // the first query takes the snapshot
    session.server().run();
}

void visit_rows_of_workers(std::shared_ptr<SessionGroup> const& group, RowVisitor const& visit)
{
    Coordinator coordinator(group);
    ShardMap const map = coordinator.read_map();
    std::map<std::uint64_t, Session> workers;
    for (auto const& [number, address] : map.workers) {
        workers.try_emplace(number, coordinator.make_worker_group(address), export_timeout)
            .first->second.open();
    }
    coordinator.pause_writes([&] {
        for (auto& [number, session] : workers) {
            begin_snapshot(session);
        }
    });
    for (ShardMap::Shard const& shard : map.shards) {
        visit_postgresql_rows(workers.at(shard.group).server(), Tables::of_bucket(shard.bucket),
                              visit);
    }
    coordinator.require_unmoved(map);
}

} // namespace

void export_postgresql_rows(std::string const& address, RowVisitor const& visit)
try {
    std::string const name = url_without_passwords(address);
    auto const group = std::make_shared<SessionGroup>(address);
    Session session(group, export_timeout);
    session.open();
    Pipeline& server = session.server();
    begin_snapshot(session);
    require_tables(server, name);
    group->has_buckets = has_bucket_column(server);
    visit_postgresql_rows(server, group->has_buckets ? Tables::catalog() : Tables::plain(), visit);
    if (group->has_buckets) {
        visit_rows_of_workers(group, visit);
    }
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(address, error));
}

} // namespace janus::detail
