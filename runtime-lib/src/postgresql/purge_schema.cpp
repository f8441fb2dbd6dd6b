#include "postgresql/purge_schema.hpp"

#include <fmt/format.h>

#include "postgresql/connection/connection_url.hpp"
#include "store/boot_time.hpp"

namespace janus::detail {

namespace {

constexpr char const* add_purge_column =
    "ALTER TABLE janus_grains ADD COLUMN IF NOT EXISTS purge_at bigint NOT NULL DEFAULT 0";
// The index uses no column that a plain write changes, so such a write stays a heap-only update.
constexpr std::string_view purge_index = "janus_purge ON janus_grains (purge_at, type, key)"
                                         " WHERE purge_at > 0 OR indexed_fields = '{}'";
// An attempt that meets a lock delays all commits for the lock timeout, so attempts must be rare.
constexpr Duration purge_upgrade_interval = seconds(30);
constexpr Duration purge_upgrade_timeout = seconds(10);

} // namespace

void queue_purge_schema(Pipeline& server)
{
    server.queue(add_purge_column);
    server.queue(fmt::format("CREATE INDEX IF NOT EXISTS {}", purge_index).c_str());
}

void PurgeSchema::check(Pipeline& server)
{
    server.queue("SELECT FROM pg_attribute"
                 " WHERE attrelid = 'janus_grains'::regclass AND attname = 'purge_at'");
    server.queue("SELECT FROM pg_index WHERE indexrelid = to_regclass('janus_purge')"
                 " AND indrelid = 'janus_grains'::regclass AND indisvalid");
    std::vector<Pipeline::Rows> const found = server.run();
    level_ = found[1].count() != 0   ? Level::index
             : found[0].count() != 0 ? Level::column
                                     : Level::nothing;
}

void PurgeSchema::begin_upgrade()
{
    if (level_ == Level::index) {
        return;
    }
    try_upgrade(Level::column);
    // The attempts continue after a success, because a failover can undo it.
    thread_.emplace([] { return time_since_boot().nanoseconds(); },
                    [this] {
                        try_upgrade(Level::index);
                        thread_->set((time_since_boot() + purge_upgrade_interval).millis());
                    });
    thread_->set(time_since_boot().millis());
}

void PurgeSchema::try_upgrade(Level wanted)
try {
    if (level_ >= wanted) {
        return;
    }
    Session session(group_, purge_upgrade_timeout);
    session.open();
    Pipeline& server = session.server();
    check(server);
    if (level_ == Level::nothing) {
        server.queue("SELECT set_config('lock_timeout', '250ms', true)");
        server.queue(add_purge_column);
        server.run();
    }
    if (wanted == Level::index) {
        server.set_limits({days(365), [&] { return is_closing_ || !session.is_usable(); }});
        build_index(server);
    }
    check(server);
} catch (PostgresError const& error) {
    warn_once(error);
}

// The indexes of queries are built under the same lock, which ends with the session. The updates
// find the rows that were erased before `indexed_fields` existed, and the sessions of older
// versions.
void PurgeSchema::build_index(Pipeline& server)
{
    server.queue("SELECT pg_try_advisory_lock(hashtext('janus'),"
                 " 'janus_grains'::regclass::oid::int)");
    bool const has_lock = server.run()[0].number(0) != 0;
    check(server);
    if (!has_lock || level_ == Level::index) {
        return;
    }
    std::string const schedule =
        "UPDATE janus_grains SET purge_at = 1 WHERE purge_at = 0 AND indexed_fields IS NULL AND ";
    for (std::string const& statement : std::vector<std::string>{
             "SET lock_timeout = 0", "SET statement_timeout = 0",
             schedule + "(bytes IS NULL OR revision = 0)", schedule + "type = '@session'",
             "DROP INDEX CONCURRENTLY IF EXISTS janus_purge",
             fmt::format("CREATE INDEX CONCURRENTLY {}", purge_index)}) {
        server.queue(statement.c_str());
        server.run();
    }
}

void PurgeSchema::warn_once(PostgresError const& error)
{
    Log* const log = group_->log;
    if (log != nullptr && !is_closing_ && !std::exchange(has_warned_, true)) {
        log->write(LogLevel::warning,
                   fmt::format("store '{}': the rows of erased grains cannot be deleted yet: {}. "
                               "If this lasts, let the owner of its tables run: {}; "
                               "CREATE INDEX CONCURRENTLY {};",
                               url_without_passwords(group_->finder.url()), error.cause(),
                               add_purge_column, purge_index));
    }
}

} // namespace janus::detail
