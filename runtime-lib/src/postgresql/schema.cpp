#include "postgresql/schema.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "postgresql/purge_schema.hpp"

namespace janus::detail {

namespace {

constexpr int process_bits = 22; // Linux process ids fit into 22 bits

void add_field_columns(Pipeline& server)
try {
    // All commits wait while this statement waits for its lock, so it must give up soon.
    server.queue("SELECT set_config('lock_timeout', '2s', true)");
    server.queue(add_field_columns_sql);
    server.run();
} catch (PostgresError const& error) {
    constexpr std::string_view insufficient_privilege = "42501";
    if (error.sqlstate() != insufficient_privilege) {
        throw;
    }
    std::string const hint =
        fmt::format("An older Janus has created the store. Let the owner of its tables run: {};",
                    add_field_columns_sql);
    throw PostgresError(error.cause(), PostgresError::Kind::refused, hint);
}

} // namespace

void queue_creation_lock(Pipeline& server)
{
    server.queue("SELECT set_config('lock_timeout', '0', true)");
    server.queue("SELECT pg_advisory_xact_lock(hashtext('janus'), 0)");
}

void queue_row_tables(Pipeline& server, Tables tables)
{
    server.queue(tables
                     .sql(R"(
        CREATE TABLE IF NOT EXISTS janus_grains (
            type text COLLATE "C", key bytea, owner bigint NOT NULL,
            epoch bigint NOT NULL DEFAULT 1, etag bigint NOT NULL DEFAULT 0,
            write_id bigint, revision bigint, stored_at bigint, checksum bigint, bytes bytea,
            next_reminder bigint, indexed_fields jsonb, plain_fields jsonb,
            purge_at bigint NOT NULL DEFAULT 0, /*+bucket bigint,*/
            PRIMARY KEY (type, key/*+, bucket*/)) WITH (fillfactor = 70))")
                     .c_str());
    server.queue(tables
                     .sql(R"(
        CREATE TABLE IF NOT EXISTS janus_changes (
            type text COLLATE "C", key bytea, etag bigint, bytes bytea NOT NULL, /*+bucket bigint,*/
            PRIMARY KEY (type, key, etag/*+, bucket*/)))")
                     .c_str());
    if (tables != Tables::catalog()) {
        server.queue(R"(
            CREATE INDEX IF NOT EXISTS janus_reminders ON janus_grains (next_reminder)
            WHERE next_reminder > 0)");
        queue_purge_schema(server);
    }
}

void queue_format(Pipeline& server, std::uint64_t format)
{
    server.queue("CREATE TABLE IF NOT EXISTS janus_format (version bigint PRIMARY KEY)");
    server.queue("INSERT INTO janus_format VALUES ($1) ON CONFLICT DO NOTHING", {format});
}

bool has_store(Pipeline& server)
{
    server.queue("SELECT to_regclass('janus_format')");
    return !server.run().back().is_null(0);
}

std::uint64_t create_tables(Pipeline& server)
{
    // Check first, so that a user of existing tables needs no permission to create any.
    if (!has_store(server)) {
        queue_creation_lock(server);
        queue_row_tables(server, Tables::plain());
        queue_format(server, postgresql_format);
    }
    server.queue("SELECT max(version) FROM janus_format");
    server.queue("SELECT FROM pg_attribute"
                 " WHERE attrelid = 'janus_grains'::regclass AND attname = 'plain_fields'");
    std::vector<Pipeline::Rows> const results = server.run();
    std::uint64_t const format = results[results.size() - 2].number(0);
    if (format == postgresql_format && results.back().count() == 0) {
        add_field_columns(server);
    }
    return format;
}

void require_tables(Pipeline& server)
{
    server.queue("SELECT FROM pg_attribute WHERE attrelid = to_regclass('janus_grains')"
                 " AND attname = 'plain_fields' AND to_regclass('janus_format') IS NOT NULL");
    if (server.run().back().count() == 0) {
        throw PostgresError("it is empty, or its format is too old to be read without an upgrade",
                            PostgresError::Kind::refused,
                            "It was not changed. Check the URL, or start the program on it first.");
    }
}

// The number is random, because a counter could hand out a number twice after a failover.
std::uint64_t new_owner(Pipeline& server)
{
    server.queue("SELECT (random() * 2 ^ 40)::bigint");
    return server.run()[0].number(0) << process_bits | static_cast<std::uint64_t>(::getpid());
}

std::uint64_t next_owner(std::uint64_t owner)
{
    return owner + (std::uint64_t{1} << process_bits);
}

std::int64_t process_of(std::uint64_t owner)
{
    return static_cast<std::int64_t>(owner & ((1U << process_bits) - 1));
}

} // namespace janus::detail
