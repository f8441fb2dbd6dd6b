#include "postgresql/postgresql_restore_mark.hpp"

#include <fmt/format.h>

#include <janus/store.hpp>

namespace janus::detail {

namespace {

constexpr Duration marking_timeout = seconds(10);

RestoreMark read_postgresql_mark(Pipeline& server)
{
    server.queue("SELECT max(restore) FROM janus_format");
    return server.run().back().number(0);
}

} // namespace

// `pg_restore` and the script of `pg_dump` create the index of a table after they have loaded its
// rows.
void require_whole_store(Pipeline& server, std::string_view name)
{
    require_finished_restore(name, read_postgresql_mark(server));
    server.queue(R"(
        SELECT id::text FROM (
            SELECT unnest('{janus_changes, janus_format, janus_processes, janus_types}'::regclass[])
            UNION SELECT inhrelid FROM pg_inherits WHERE inhparent = 'janus_grains'::regclass) t(id)
        WHERE NOT EXISTS (SELECT FROM pg_index WHERE indrelid = id AND indisprimary))");
    if (Pipeline::Rows const found = server.run().back(); found.count() != 0) {
        throw PostgresError(
            fmt::format("its restore is unfinished, because {} has no primary key", found.bytes(0)),
            PostgresError::Kind::refused,
            "Wait for pg_restore or psql to end, or restore into a new database.");
    }
}

// The root of a negative number fails with a code that no other statement of the store causes.
void queue_restore_guard(Pipeline& server)
{
    auto const make_sql = [] {
        return "SELECT sqrt(-count(*)::float8) FROM janus_format WHERE restore <> 0";
    };
    server.queue_cached("guard_restore", make_sql, {});
}

bool is_from_restore_guard(PostgresError const& error)
{
    return error.sqlstate() == "2201F";
}

void PostgresqlMarking::open(Session& session)
{
    session.open();
    if (timeline_.value_or(session.timeline()) != session.timeline()) {
        throw PostgresError("its server has failed over, and may have lost restored grains",
                            PostgresError::Kind::refused, "Repeat the restore.");
    }
    timeline_ = session.timeline();
}

RestoreMark PostgresqlMarking::read_restore_mark()
try {
    Session session(group_, marking_timeout);
    open(session);
    return read_postgresql_mark(session.server());
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(group_->finder.url(), error));
}

RestoreMark PostgresqlMarking::replace_restore_mark(RestoreMark expected, RestoreMark wanted)
try {
    Session session(group_, marking_timeout);
    open(session);
    Pipeline& server = session.server();
    server.queue("BEGIN");
    server.queue("SET LOCAL lock_timeout = '5s'");
    server.queue("UPDATE janus_format SET restore = $2 WHERE restore = $1", {expected, wanted});
    server.queue("SELECT max(restore) FROM janus_format");
    server.queue("COMMIT");
    return server.commit()[3].number(0);
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(group_->finder.url(), error));
}

} // namespace janus::detail
