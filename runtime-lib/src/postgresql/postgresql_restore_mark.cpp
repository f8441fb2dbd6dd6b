#include "postgresql/postgresql_restore_mark.hpp"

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
// rows. Once `janus_writes` is whole, the marks reveal any other table that is not.
void require_whole_store(Pipeline& server, std::string_view name)
{
    require_finished_restore(name, read_postgresql_mark(server));
    server.queue("SELECT FROM pg_index WHERE indrelid = 'janus_writes'::regclass AND indisprimary");
    if (server.run().back().count() == 0) {
        throw PostgresError("its restore is unfinished, because janus_writes has no primary key",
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
