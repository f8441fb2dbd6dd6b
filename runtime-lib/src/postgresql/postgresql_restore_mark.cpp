#include "postgresql/postgresql_restore_mark.hpp"

#include <janus/store.hpp>

#include "seams/threads.hpp"

namespace janus::detail {

namespace {

constexpr Duration marking_timeout = seconds(10);
// A program reads the mark once a second, and may just have begun a slow check.
constexpr std::int64_t mark_notice_microseconds = 2'500'000;

RestoreMark read_postgresql_mark(Pipeline& server)
{
    server.queue("SELECT max(restore) FROM janus_format");
    return server.run().back().number(0);
}

// Of the sessions of a process, only the main one holds two locks: its own and that of the owner.
bool may_have_other_processes(Session& session)
{
    if (!session.access().sees_locks) {
        return true;
    }
    session.server().queue(R"(
        SELECT FROM pg_locks JOIN pg_database ON oid = database
        WHERE locktype = 'advisory' AND objsubid = 1 AND datname = current_database()
        GROUP BY pid HAVING count(*) > 1)");
    return session.server().run().back().count() > 1;
}

} // namespace

// `pg_restore` and the script of `pg_dump` create the indexes after they have loaded the rows.
void require_whole_store(Pipeline& server, std::string_view name)
{
    server.queue("SELECT max(restore), to_regclass('janus_format_pkey') FROM janus_format");
    Pipeline::Rows const found = server.run().back();
    require_finished_restore(name, found.number(0));
    if (found.is_null(1)) {
        throw PostgresError("its restore is unfinished, because janus_format has no primary key",
                            PostgresError::Kind::refused,
                            "Wait for pg_restore or psql to end, or restore into a new database.");
    }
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
    bool const must_wait = expected != restore_of_any_dump && may_have_other_processes(session);
    Pipeline& server = session.server();
    server.queue("SELECT set_config('lock_timeout', '5s', true)");
    server.queue("UPDATE janus_format SET restore = $2 WHERE restore = $1", {expected, wanted});
    server.queue("SELECT max(restore) FROM janus_format");
    RestoreMark const mark = server.commit().back().number(0);
    if (must_wait && mark == wanted) {
        EventCount().sleep_for(0, mark_notice_microseconds);
    }
    return mark;
} catch (PostgresError const& error) {
    throw StoreError(log_line_for(group_->finder.url(), error));
}

} // namespace janus::detail
