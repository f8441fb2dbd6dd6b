#include "postgresql/write_marks.hpp"

#include <algorithm>

#include <boost/endian/conversion.hpp>
#include <fmt/format.h>

#include "postgresql/server_clock.hpp"
#include "store/view/view_sql.hpp"
#include "store/writer_history.hpp"

namespace janus::detail {

namespace {

// The key of a mark is its slot and its count without this many bits. An old snapshot keeps every
// version of a row, and a lookup would read them all if the key never changed.
constexpr int bits_per_key = 7;

// A mark in `janus_grains` is hidden like an erased row, but the purge never lists it. Its type
// is that of its grains and the byte 1, so that no request for a grain can find it.
constexpr char const* insert_grains_mark_sql = R"(
    INSERT INTO janus_grains (type, key, owner, indexed_fields, purge_at, stored_at, write_id
                              /*+, bucket*/)
    SELECT type || chr(1), key, 0, '{}', -1, writer, count/*+, ?*/ FROM janus_writes)";
constexpr char const* insert_changes_mark_sql = R"(
    INSERT INTO janus_changes (type, key, etag, bytes/*+, bucket*/)
    SELECT chr(1), key, writer, int8send(count)/*+, ?*/ FROM janus_writes)";
constexpr char const* in_slot_sql =
    "key BETWEEN $2::bytea AND $2::bytea || decode('ff', 'hex') /*+AND bucket = ?*/";

// Says how a table stores the count of a mark.
struct MarkColumn {
    char const* table;
    char const* name;
    char const* from_number; // an SQL function, or nothing
    char const* as_bytes;    // the writer and the count
};
constexpr MarkColumn grains_column{"janus_grains", "write_id", "",
                                   "int8send(stored_at) || int8send(write_id)"};
constexpr MarkColumn changes_column{"janus_changes", "bytes", "int8send",
                                    "int8send(etag) || bytes"};
// A table from another store or a later backup can have any count, so a mark must equal its record.
constexpr char const* differs_sql = "<> int8send(w.writer) || int8send(w.count)";

MarkColumn const& column_of(MarkedTable const& table)
{
    return table.type.empty() ? changes_column : grains_column;
}

constexpr std::size_t slot_key_bytes = 4;

std::string mark_key(std::uint64_t slot, std::uint64_t count)
{
    std::string key(slot_key_bytes + sizeof count, '\0');
    auto* const bytes = reinterpret_cast<unsigned char*>(key.data());
    boost::endian::store_big_u32(bytes, static_cast<std::uint32_t>(slot));
    boost::endian::store_big_u64(bytes + slot_key_bytes, count >> bits_per_key);
    return key;
}

// Selects `value` from the row of `table` that is in the slot of `w.key`, at that key or later.
std::string slot_lookup_sql(char const* value, char const* table, char const* type)
{
    return fmt::format("coalesce((SELECT {} FROM {} m WHERE m.type = {} /*+AND m.bucket = ?*/"
                       " AND m.key BETWEEN w.key AND substr(w.key, 1, 4) || decode('ff', 'hex')"
                       " LIMIT 1), '')",
                       value, table, type);
}

std::string mark_lookup_sql(MarkColumn const& column)
{
    return slot_lookup_sql(column.as_bytes, column.table, "w.type || chr(1)");
}

// The mark is read through `janus_grains`, because its partition may be gone.
std::string any_mark_lookup_sql()
{
    return fmt::format("CASE w.type WHEN '' THEN {} ELSE {} END", mark_lookup_sql(changes_column),
                       mark_lookup_sql(grains_column));
}

PostgresError stale_table(Tables const& tables, std::string_view type)
{
    std::string const table = type.empty()                  ? tables.sql("janus_changes")
                              : tables == Tables::catalog() ? "janus_catalog"
                                                            : table_of_type(type);
    return {fmt::format("its table {} lacks writes that {} records, or has others, so one of them "
                        "was emptied or replaced by another copy",
                        table, tables.sql("janus_writes")),
            PostgresError::Kind::refused,
            fmt::format("Restore all tables from one backup. To give the missing writes up "
                        "instead, stop all nodes and run: DELETE FROM {} WHERE type = {}; "
                        "`janusc state verify` then names the grains that are lost.",
                        tables.sql("janus_writes"), quote_sql(type, '\''))};
}

// Returns a row if most of the first written rows lack their keys. A single row may be damaged.
constexpr char const* lacks_keys_sql = R"(
    SELECT ''::text FROM (SELECT type, key, etag FROM janus_grains /*+WHERE bucket = ?*/
                          ORDER BY type, key LIMIT 16) g
    WHERE etag <> 0 HAVING count(*) > 2 * count((
        SELECT true FROM janus_keys k
        WHERE k.type = g.type AND k.key = g.key /*+AND k.bucket = ?*/)))";

PostgresError emptied_keys(Tables const& tables)
{
    return {tables.sql("its table janus_keys lacks the keys of its grains, so it was emptied or "
                       "replaced, and a grain whose row is lost would seem to be new"),
            PostgresError::Kind::refused,
            fmt::format("Restore all tables from one backup. If no grain's row is lost, stop all "
                        "nodes instead and run: INSERT INTO {} FROM {} WHERE etag <> 0 "
                        "ON CONFLICT DO NOTHING",
                        tables.sql("janus_keys SELECT type, key/*+, bucket*/"),
                        tables.sql("janus_grains"))};
}

// Returns the first tables for which the query has a row, and its value. Locked and damaged tables
// fail only the requests that need them.
std::optional<std::pair<Tables, std::string>> find_first(Pipeline& server,
                                                         std::set<Tables> const& all,
                                                         std::string_view sql)
try {
    if (all.empty()) {
        return std::nullopt;
    }
    for (Tables const& tables : all) {
        server.queue(tables.sql(sql).c_str());
    }
    auto tables = all.begin();
    for (Pipeline::Rows const& found : server.run()) {
        if (found.count() != 0) {
            return std::pair(*tables, std::string(found.bytes(0)));
        }
        ++tables;
    }
    return std::nullopt;
} catch (PostgresError const& error) {
    if (error.kind() != PostgresError::Kind::locked && !error.is_damaged_page()) {
        throw;
    }
    return std::nullopt;
}

// The keys of the statements distinguish the two kinds of mark.
std::string key_for(Tables const& own, MarkedTable const& table, std::string_view statement)
{
    return own.key_of(fmt::format("{} {}", statement, column_of(table).name));
}

// Compares a table with the records of all slots.
void queue_comparison(Batch& batch, MarkedTable const& table)
{
    Tables const own = batch.types().narrow(table.tables, table.type);
    auto const make_sql = [&] {
        return own.sql(fmt::format("SELECT 1 / (count(*) = 0)::int FROM janus_writes w"
                                   " WHERE type = $1 AND {} {} /*+AND bucket = ?*/",
                                   mark_lookup_sql(column_of(table)), differs_sql));
    };
    batch.server().queue_cached(key_for(own, table, "compare_marks"), make_sql, {table.type});
    batch.skip_result();
}

} // namespace

void TableUses::add(Tables const& tables, BatchingStore::Requests requests, TypeTables const& types)
{
    for (BatchingStore::Request const& request : requests) {
        StoreKey const& key = request.write.key;
        if (request.listed || !(types.contains(key.type) || tables == Tables::catalog())) {
            continue;
        }
        (request.only_reads() ? read : written).insert({tables, key.type});
        if (request.call == BatchingStore::Call::commit &&
            (request.write.appends || key.key.size() > max_plain_key)) {
            written.insert({tables, ""});
        }
    }
}

// The last three columns are a writer history. `count` comes last, so that the server logs nothing
// else of an update.
void queue_write_record(Pipeline& server, Tables const& tables)
{
    server.queue(tables
                     .sql(R"(
        CREATE TABLE IF NOT EXISTS janus_writes (
            type text COLLATE "C", key bytea, /*+bucket bigint GENERATED BY DEFAULT AS IDENTITY,*/
            former_writers bytea NOT NULL, writer bigint NOT NULL, count bigint NOT NULL,
            PRIMARY KEY (type, key/*+, bucket*/)))")
                     .c_str());
}

// The server resolves the name again when the table has been replaced. Citus creates a worker's
// tables again whenever it repairs its metadata, so their ids mean nothing.
std::string table_id_sql(Tables const& all)
{
    return all.sql("/*-'janus_grains'::regclass::oid::bigint*//*+0::bigint*/");
}

std::string store_status_sql(Tables const& all)
{
    return fmt::format("{}, {}", table_id_sql(all), server_time_sql);
}

std::optional<PostgresError> find_stale_table(Pipeline& server, std::set<Tables> const& all)
{
    std::string const sql =
        fmt::format("SELECT type FROM janus_writes w WHERE {} {} /*+AND bucket = ?*/ LIMIT 1",
                    any_mark_lookup_sql(), differs_sql);
    if (auto const stale = find_first(server, all, sql)) {
        return stale_table(stale->first, stale->second);
    }
    if (auto const emptied = find_first(server, all, lacks_keys_sql)) {
        return emptied_keys(emptied->first);
    }
    return std::nullopt;
}

// A guard divides by zero, because plain SQL has no other way to fail a transaction.
void queue_mark_guard(Pipeline& server, WriteMark const& mark, TypeTables const& types,
                      std::uint64_t table_id)
{
    Tables const own = types.narrow(mark.table.tables, mark.table.type);
    auto const make_sql = [&] {
        MarkColumn const& column = column_of(mark.table);
        return own.sql(fmt::format("SELECT 1 / count(*) FROM {} WHERE type = $1::text || chr(1)"
                                   " AND key BETWEEN $2 AND $3 AND {} >= {}($4::int8)"
                                   " /*+AND bucket = ?*/ AND $5 = ",
                                   column.table, column.name, column.from_number)) +
               table_id_sql(mark.table.tables);
    };
    server.queue_cached(key_for(own, mark.table, "guard_mark"), make_sql,
                        {mark.table.type, mark_key(mark.slot, mark.count),
                         mark_key(mark.slot, UINT64_MAX), mark.count, table_id});
}

void queue_record_guard(Pipeline& server, WriteMark const& mark, std::uint64_t table_id)
{
    Tables const& tables = mark.table.tables;
    auto const make_sql = [&] {
        return tables.sql("SELECT 1 / count(*) FROM janus_writes WHERE type = $1 AND key BETWEEN $2"
                          " AND $3 AND count >= $4 /*+AND bucket = ?*/ AND $5 = ") +
               table_id_sql(tables);
    };
    server.queue_cached(tables.key_of("guard_record"), make_sql,
                        {mark.table.type, mark_key(mark.slot, mark.count),
                         mark_key(mark.slot, UINT64_MAX), mark.count, table_id});
}

void queue_mark_reads(Pipeline& server, std::span<WriteMark const> marks)
{
    Tables const& tables = marks.front().table.tables;
    Pipeline::Array types(Pipeline::Array::text), keys(Pipeline::Array::bytea);
    for (WriteMark const& mark : marks) {
        types.add(mark.table.type);
        keys.add(mark_key(mark.slot, mark.count));
    }
    auto const make_sql = [&] {
        return fmt::format("SELECT {}, ", store_status_sql(tables)) +
               tables.sql(fmt::format(
                   "{}, {} FROM unnest($1::text[], $2::bytea[]) w(type, key)",
                   slot_lookup_sql("int8send(writer) || int8send(count) || former_writers",
                                   "janus_writes", "w.type"),
                   any_mark_lookup_sql()));
    };
    server.queue_cached(tables.key_of("read_marks"), make_sql, {types, keys});
}

std::uint64_t count_reached(Pipeline::Rows const& rows, int row, std::uint64_t writer)
{
    return std::min(count_reached_by(writer, rows.bytes(2, row)), rows.number(3, row));
}

// A server has fewer than 2^18 sessions, and it tries the locks only until the limit is reached.
void SessionMarks::begin(Pipeline& server)
{
    forget();
    server.queue(R"(
        SELECT slot::bigint FROM (SELECT generate_series(0, 262144) AS slot) slots
        WHERE pg_try_advisory_lock(hashtext('janus_writes'), slot) LIMIT 1)");
    slot_ = server.run().back().number(0);
}

bool SessionMarks::continues(WriteMark const& mark) const
{
    return mark.slot == slot_ && counts_.contains(mark.table);
}

// A copy of the table may have this session's last mark, and still lack the writes of others. Its
// rows have been inserted by another transaction, however, which `xmin` shows.
void SessionMarks::queue(Batch& batch, MarkedTable const& table, Writer const& writer)
{
    auto const known = counts_.find(table);
    if (known == counts_.end()) {
        queue_comparison(batch, table);
        queue_first(batch, table, writer.id);
    } else {
        Tables const own = batch.types().narrow(table.tables, table.type);
        auto const make_sql = [&] {
            MarkColumn const& column = column_of(table);
            return own.sql(fmt::format(R"(
                WITH marked AS (
                    UPDATE {0} SET key = $3, {1} = {2}($4::int8 + 1)
                    WHERE type = $1::text || chr(1) AND key = $2 AND {1} = {2}($4::int8)
                        AND xmin::text::int8 = $6 /*+AND bucket = ?*/
                    RETURNING xmin::text::int8 AS id),
                recorded AS (
                    UPDATE janus_writes SET key = $3, count = $4 + 1
                    WHERE type = $1 AND key = $2 AND count = $4 /*+AND bucket = ?*/ RETURNING 1)
                SELECT ($4 + 1) / count(*), max(id) FROM marked, recorded WHERE $5::int8 IN )",
                                       column.table, column.name, column.from_number)) +
                   fmt::format("(0, {})", table_id_sql(table.tables));
        };
        std::uint64_t const count = known->second.count;
        batch.server().queue_cached(key_for(own, table, "mark"), make_sql,
                                    {table.type, mark_key(slot_, count), mark_key(slot_, count + 1),
                                     count, writer.table_id, known->second.transaction});
    }
    batch.take_result([this, table, report = writer.on_committed](Pipeline::Rows const& rows) {
        counts_[table] = {rows.number(0), rows.number(1)};
        report({table, slot_, rows.number(0)});
    });
}

// Takes the slot over. The last statement returns the new count and the transaction.
void SessionMarks::queue_first(Batch& batch, MarkedTable const& table, std::uint64_t writer)
{
    Tables const own = batch.types().narrow(table.tables, table.type);
    MarkColumn const& column = column_of(table);
    std::string const slot = mark_key(slot_, 0).substr(0, slot_key_bytes);
    auto const queue_one = [&](std::string const& sql,
                               std::initializer_list<Pipeline::Value> values) {
        batch.server().queue(own.sql(sql).c_str(), values);
    };
    queue_one(fmt::format(R"(
        WITH taken AS (
            DELETE FROM janus_writes WHERE type = $1 AND {}
            RETURNING count, CASE writer WHEN $3::int8 THEN former_writers
                ELSE int8send(writer) || int8send(count) || former_writers END AS writers)
        INSERT INTO janus_writes (type, key, former_writers, writer, count/*+, bucket*/)
        SELECT $1, $2 || int8send(next >> {}), substr(writers, 1, {}), $3, next/*+, ?*/
        FROM (SELECT coalesce(max(count), 0) + 1, coalesce(string_agg(writers, ''), '') FROM taken)
            AS slot(next, writers))",
                          in_slot_sql, bits_per_key, max_writer_history_bytes - writer_entry_bytes),
              {table.type, slot, writer});
    queue_one(fmt::format("DELETE FROM {} WHERE type = $1::text || chr(1) AND {}", column.table,
                          in_slot_sql),
              {table.type, slot});
    for (int skipped = 0; skipped < 2; ++skipped) {
        batch.skip_result();
    }
    queue_one(fmt::format("{} WHERE type = $1 AND {} RETURNING {}, xmin::text::int8",
                          table.type.empty() ? insert_changes_mark_sql : insert_grains_mark_sql,
                          in_slot_sql, column.name),
              {table.type, slot});
}

} // namespace janus::detail
