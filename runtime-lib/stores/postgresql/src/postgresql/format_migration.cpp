// Each step raises the format by one. A step spells its SQL out instead of calling the code that
// creates a new store, because that code changes with the next format.
#include "postgresql/format_migration.hpp"

#include <array>
#include <span>
#include <string>

#include <fmt/format.h>

#include <janus/store.hpp>

#include "postgresql/schema.hpp"

namespace janus::detail {

namespace {

// Each session of format 7 holds the first free one of these locks, whichever schema of the
// database its store is in. Trying them needs no access to `pg_locks`, which a host may withhold.
constexpr char const* sessions_of_format_7_sql = R"(
    SELECT FROM generate_series(0, current_setting('max_connections')::int) slot
    WHERE NOT pg_try_advisory_xact_lock_shared(hashtext('janus_writes'), slot) LIMIT 1)";

// `janus_writes` becomes `janus_processes`, which thereby has the right owner and grants, and on
// Citus the right shards. A process of format 7 that was cut off can then write nothing, because
// each of its writes needs the former name. `prefix` begins the names of one set of tables.
void queue_tables_from_7(Pipeline& server, std::string_view prefix, bool has_bucket)
{
    for (char const* const statement :
         {"TRUNCATE {0}_writes", "ALTER TABLE {0}_writes RENAME TO {0}_processes",
          "ALTER TABLE {0}_processes DROP type, DROP key, DROP former_writers",
          "ALTER TABLE {0}_processes RENAME writer TO id",
          "ALTER TABLE {0}_processes ADD raised_at timestamptz NOT NULL",
          "ALTER TABLE {0}_processes ADD PRIMARY KEY (id{1})", "DROP TABLE {0}_keys",
          "DELETE FROM {0}_changes WHERE type = chr(1)"}) {
        server.queue(
            fmt::format(fmt::runtime(statement), prefix, has_bucket ? ", bucket" : "").c_str());
    }
}

// Format 7 keeps write marks among the rows, under the name of their type and the byte 1. The
// partitions keep that second name in their bounds, where it does no harm, because changing a bound
// would read the whole table.
void migrate_database_from_7(Pipeline& server, bool has_buckets)
{
    Pipeline::Rows const marked = server.query("SELECT type || chr(1) FROM janus_types");
    queue_tables_from_7(server, "janus", has_buckets);
    for (int row = 0; row < marked.count(); ++row) {
        server.queue("DELETE FROM janus_grains WHERE type = $1", {marked.bytes(0, row)});
    }
    if (has_buckets) {
        queue_tables_from_7(server, "janus_catalog", /*has_bucket=*/false);
        server.queue("DELETE FROM janus_catalog WHERE right(type, 1) = chr(1)");
        server.queue("ALTER TABLE janus_buckets DROP type, DROP slot, DROP count");
    }
}

struct MigrationStep {
    char const* sessions_sql; // has a row while a process of the step's former format is connected
    void (*run)(Pipeline& server, bool has_buckets);
};

constexpr std::array migration_steps{
    MigrationStep{sessions_of_format_7_sql, migrate_database_from_7}};
static_assert(migration_steps.size() == store_format - oldest_store_format);

} // namespace

std::int64_t migrate_postgresql_store(Pipeline& server, std::string_view name, bool has_buckets)
try {
    server.queue("BEGIN");
    queue_creation_lock(server);
    // This is below the limit on the server's silence, so that the error names the lock's holder.
    server.queue("SET LOCAL lock_timeout = '5s'");
    std::int64_t const from = require_tables(server, name);
    auto const finished_steps = static_cast<std::size_t>(from - oldest_store_format);
    for (MigrationStep const& step : std::span(migration_steps).subspan(finished_steps)) {
        if (server.query(step.sessions_sql).count() != 0) {
            throw StoreError(older_process_text(name, from));
        }
        step.run(server, has_buckets);
    }
    server.queue("UPDATE janus_format SET version = $1", {std::uint64_t{store_format}});
    server.queue("COMMIT");
    server.commit();
    return from;
} catch (PostgresError const& error) {
    if (error.sqlstate() != "42501") { // insufficient_privilege
        throw;
    }
    throw PostgresError(fmt::format("it must be migrated to format {}, which this role may not do "
                                    "({})",
                                    store_format, error.cause()),
                        error.kind(),
                        "It was not changed. Start the program once with the role that owns the "
                        "tables of the store.");
}

} // namespace janus::detail
