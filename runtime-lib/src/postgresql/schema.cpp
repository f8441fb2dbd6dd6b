#include "postgresql/schema.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "postgresql/purge_schema.hpp"
#include "postgresql/stored_keys.hpp"

namespace janus::detail {

namespace {

constexpr int process_bits = 22; // Linux process ids fit into 22 bits

// The joins use `= ANY`, which forces the planner to look up each key. With `=`, PostgreSQL 15
// scans the whole index if the table was small when it was analysed, and keeps that plan.
// A row that is only claimed is hidden from queries, which would otherwise wait for its backfill.
void prepare_lookups(Pipeline& server)
{
    server.prepare("claim", R"(
        WITH c(type, key, new_owner, owner, epoch, spares) AS (
            SELECT * FROM unnest($1::text[], $2::bytea[], $3::int8[], $4::int8[], $5::int8[],
                                 $6::int8[])),
        made AS (INSERT INTO janus_grains (type, key, owner, indexed_fields)
                 SELECT type, key, new_owner, '{}' FROM c WHERE owner = 0 AND epoch = 0
                 ON CONFLICT DO NOTHING RETURNING type, key),
        taken AS (UPDATE janus_grains g SET owner = c.new_owner, epoch = g.epoch + 1 FROM c
                  WHERE g.type = ANY (ARRAY[c.type]) AND g.key = c.key AND g.owner = c.owner
                      AND g.epoch = c.epoch
                      AND (c.spares = 0 OR pg_try_advisory_xact_lock_shared(c.owner))
                  RETURNING g.type, g.key)
        SELECT * FROM made UNION ALL SELECT * FROM taken)");
    server.prepare("adopt", R"(
        INSERT INTO janus_grains AS g (type, key, owner, indexed_fields)
        SELECT *, $3::int8, '{}' FROM unnest($1::text[], $2::bytea[])
        ON CONFLICT (type, key) DO UPDATE SET owner = $3, epoch = g.epoch + 1
        WHERE g.owner <> $3 AND pg_try_advisory_xact_lock_shared(g.owner))");
    server.prepare("read", R"(
        SELECT owner, etag, epoch, write_id, revision, stored_at, checksum,
            CASE WHEN owner = reader OR reader = 0 THEN bytes || coalesce((
                SELECT string_agg(c.bytes, '' ORDER BY c.etag) FROM janus_changes c
                WHERE c.type = g.type AND c.key = g.key), '') END, next_reminder, place,
            indexed_fields::text, plain_fields::text
        FROM unnest($1::text[], $2::bytea[], $3::int8[]) WITH ORDINALITY r(type, key, reader, place)
        JOIN janus_grains g ON g.type = ANY (ARRAY[r.type]) AND g.key = r.key)");
    server.prepare("release", R"(
        DELETE FROM janus_grains WHERE type = $1 AND key = $2 AND owner = $3 AND etag = 0)");
}

// The index orders long keys with a common prefix by their hashes. `list` therefore starts at the
// prefix of its first key, and also considers all keys that share the prefix of its last one.
void prepare_listings(Pipeline& server)
{
    std::string const list = fmt::format(R"(
        WITH later AS NOT MATERIALIZED (
            SELECT type, key, {0} AS whole, revision, stored_at, next_reminder FROM janus_grains g
            WHERE bytes IS NOT NULL AND (type, {0}) >= ($1::text, $2::bytea)),
        page AS (SELECT * FROM later
                 WHERE (type, key) >= ($1, substr($2, 1, {1}))
                 ORDER BY type, key LIMIT $3),
        edge AS (SELECT type, substr(key, 1, {1}) AS prefix FROM page
                 ORDER BY type DESC, key DESC LIMIT 1)
        SELECT type, whole, revision, stored_at, next_reminder FROM page
        UNION SELECT l.* FROM edge, LATERAL (
            SELECT type, whole, revision, stored_at, next_reminder FROM later
            WHERE length(prefix) = {1} AND type = edge.type
                AND key BETWEEN prefix AND prefix || decode(repeat('ff', 32), 'hex') OFFSET 0) l
        ORDER BY 1, 2 LIMIT $3)",
                                         whole_key_sql(), max_plain_key);
    std::string const due = fmt::format(R"(
        SELECT type, {}, next_reminder FROM janus_grains g
        WHERE next_reminder > 0 AND next_reminder BETWEEN $1 AND $2
        ORDER BY next_reminder LIMIT $3)",
                                        whole_key_sql());
    server.prepare("list", list.c_str());
    server.prepare("due", due.c_str());
}

// The condition on owner, etag and epoch is what keeps a replaced owner from writing. It includes
// the owner because a failover may lose a claim, after which two processes have the same epoch.
void prepare_commits(Pipeline& server)
{
    auto const guarded = [](std::string const& columns, std::string const& rest) {
        return "WITH written AS (UPDATE janus_grains SET etag = etag + 1, write_id = $6,"
               " revision = $7, stored_at = $8, checksum = $9, next_reminder = $11,"
               " indexed_fields = $12::text::jsonb, plain_fields = $13::text::jsonb" +
               columns +
               " WHERE type = $1 AND key = $2 AND owner = $3 AND etag = $4 AND epoch = $5"
               " RETURNING etag)" +
               rest;
    };
    std::string const drop_changes = R"(,
        dropped AS (DELETE FROM janus_changes
                    WHERE type = $1 AND key = $2 AND EXISTS (SELECT FROM written))
        SELECT etag FROM written)";
    std::string const replace = guarded(", bytes = $10", drop_changes);
    std::string const restore = R"(
        WITH written AS (
            INSERT INTO janus_grains AS g (type, key, owner, epoch, etag, write_id, revision,
                                           stored_at, checksum, bytes, next_reminder,
                                           indexed_fields, plain_fields)
            VALUES ($1, $2, $3, $5, $4::bigint + 1, $6, $7, $8, $9, $10, $11, $12::text::jsonb,
                    $13::text::jsonb)
            ON CONFLICT (type, key) DO UPDATE SET etag = $4 + 1, write_id = $6, revision = $7,
                stored_at = $8, checksum = $9, bytes = $10, next_reminder = $11,
                indexed_fields = excluded.indexed_fields, plain_fields = excluded.plain_fields
            WHERE g.etag <= $4 AND (g.etag = 0 OR g.epoch <= $5) RETURNING etag))" +
                                drop_changes;
    std::string const append = guarded("", R"(
        INSERT INTO janus_changes (type, key, etag, bytes)
        SELECT $1, $2, etag, $10 FROM written RETURNING etag)");
    server.prepare("replace", replace.c_str());
    server.prepare("restore", restore.c_str());
    server.prepare("append", append.c_str());
}

// In a FROM clause, `unnest` would copy each array into a tuple store first. An array of numbers
// needs no `unnest`, because it is indexed in constant time.
void prepare_grouped_commits(Pipeline& server)
{
    constexpr char const* pattern = R"(
        WITH written AS (
            UPDATE janus_grains g SET etag = g.etag + 1, write_id = ($6::int8[])[place],
                revision = ($7::int8[])[place], stored_at = ($8::int8[])[place],
                checksum = ($9::int8[])[place], next_reminder = ($11::int8[])[place],
                indexed_fields = w.indexed::jsonb, plain_fields = w.plain::jsonb {}
            FROM (SELECT unnest($1::text[]), unnest($2::bytea[]), unnest($10::bytea[]),
                         unnest($12::text[]), unnest($13::text[]),
                         generate_series(1, cardinality($1)))
                AS w(type, key, bytes, indexed, plain, place)
            WHERE g.type = ANY (ARRAY[w.type]) AND g.key = w.key AND g.owner = $3
                AND g.etag = ($4::int8[])[place] AND g.epoch = ($5::int8[])[place]
            RETURNING g.type, g.key, w.place {}),
        changed AS ({})
        SELECT place FROM written)";
    std::string const replace = fmt::format(pattern, ", bytes = w.bytes", "", R"(
        DELETE FROM janus_changes c USING written w
        WHERE c.type = ANY (ARRAY[w.type]) AND c.key = w.key)");
    std::string const append = fmt::format(pattern, "", ", g.etag, w.bytes", R"(
        INSERT INTO janus_changes (type, key, etag, bytes)
        SELECT type, key, etag, bytes FROM written)");
    server.prepare("replace_all", replace.c_str());
    server.prepare("append_all", append.c_str());
}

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
    static std::string const hint =
        fmt::format("An older Janus has created the store. Let the owner of its tables run: {};",
                    add_field_columns_sql);
    throw PostgresError(error.cause(), PostgresError::Kind::refused, hint.c_str());
}

} // namespace

void prepare_statements(Pipeline& server)
{
    prepare_lookups(server);
    prepare_listings(server);
    prepare_commits(server);
    prepare_grouped_commits(server);
}

void queue_creation_lock(Pipeline& server)
{
    server.queue("SELECT set_config('lock_timeout', '0', true)");
    server.queue("SELECT pg_advisory_xact_lock(hashtext('janus'), 0)");
}

std::uint64_t create_tables(Pipeline& server)
{
    // Check first, so that a user of existing tables needs no permission to create any.
    server.queue("SELECT to_regclass('janus_format')");
    if (server.run()[0].is_null(0)) {
        queue_creation_lock(server);
        server.queue(R"(
            CREATE TABLE IF NOT EXISTS janus_grains (
                type text COLLATE "C", key bytea, owner bigint NOT NULL,
                epoch bigint NOT NULL DEFAULT 1, etag bigint NOT NULL DEFAULT 0,
                write_id bigint, revision bigint, stored_at bigint, checksum bigint, bytes bytea,
                next_reminder bigint, indexed_fields jsonb, plain_fields jsonb,
                PRIMARY KEY (type, key)) WITH (fillfactor = 70))");
        server.queue(R"(
            CREATE INDEX IF NOT EXISTS janus_reminders ON janus_grains (next_reminder)
            WHERE next_reminder > 0)");
        queue_purge_schema(server);
        server.queue(R"(
            CREATE TABLE IF NOT EXISTS janus_changes (
                type text COLLATE "C", key bytea, etag bigint, bytes bytea NOT NULL,
                PRIMARY KEY (type, key, etag)))");
        server.queue("CREATE TABLE IF NOT EXISTS janus_format (version bigint PRIMARY KEY)");
        server.queue("INSERT INTO janus_format VALUES ($1) ON CONFLICT DO NOTHING",
                     {postgresql_format});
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

// Makes a dummy write, because only a transaction that has written waits for the standbys.
void wait_for_standbys(Pipeline& server, std::uint64_t owner)
{
    server.queue("INSERT INTO janus_grains (type, key, owner) VALUES ('', int8send($1), $1)",
                 {owner});
    server.queue("DELETE FROM janus_grains WHERE type = '' AND key = int8send($1)", {owner});
    server.commit();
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
