// The texts of the statements come first. statements.cpp explains the tricks that keep their plans
// on the indexes.
#include "postgresql/lanes/entry_statements.hpp"

#include <fmt/format.h>

#include "seams/real_world.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// One statement takes about this many bytes of entries, which bounds the buffers on both sides.
constexpr std::size_t max_entry_statement_bytes = 1 << 20;

// {tables} has the arrays of TableArrays as the rows `w`.
// {is_written} says whether the write of `w` has succeeded, and is null if there is no row. The
// transaction id tells a write from its repetition. Citus need not run all statements in one
// session, so there a repetition makes the same changes again, under a lock on the row.
// {entries} has the arrays of EntryArrays as the rows `r`, whose id is 0 if their write has failed.
std::string with_shared_parts(std::string_view sql)
{
    constexpr char const* tables = R"(
        unnest($1::text[], $2::bytea[], $3::int8[], $4::int8[], $5::int8[]) WITH ORDINALITY
            w(type, key, etag, write_id, tag, place))";
    constexpr char const* is_written = R"((
        SELECT (g.etag = w.etag AND g.write_id = w.write_id
                /*-AND g.xmin = pg_current_xact_id_if_assigned()::xid*/) IS TRUE
        FROM janus_grains g WHERE g.type = w.type AND g.key = w.key /*+AND g.bucket = ?*/))";
    constexpr char const* table_id = R"((
        SELECT t.id FROM janus_tables t
        WHERE t.type = w.type AND t.key = w.key AND t.tag = w.tag /*+AND t.bucket = ?*/))";
    constexpr char const* entries = R"((
        SELECT (ARRAY(SELECT CASE WHEN {} THEN {} ELSE 0 END FROM {}))[place] AS id, key, value,
            checksum
        FROM (SELECT unnest($6::int8[]), unnest($7::bytea[]), unnest($8::bytea[]),
                     unnest($9::int8[])) e(place, key, value, checksum) OFFSET 0) r)";
    return fmt::format(fmt::runtime(sql), fmt::arg("tables", tables),
                       fmt::arg("is_written", is_written), fmt::arg("table_id", table_id),
                       fmt::arg("entries", fmt::format(entries, is_written, table_id, tables)));
}

constexpr char const* lock_rows_sql = R"(
    SELECT FROM unnest($1::text[], $2::bytea[]) r(type, key), janus_grains g
    WHERE g.type = ANY (ARRAY[r.type]) AND g.key = r.key
        /*+AND g.bucket = ? AND length(r.key) * 0 = 0*/ FOR NO KEY UPDATE OF g)";

// A retired table has the empty type, and its id as its tag. Its `key` is where the purge
// continues. A null tag means all tables, and a null etag means that the row must have been
// removed.
constexpr char const* retire_tables_sql = R"(
    UPDATE janus_tables t SET type = '', key = '', tag = t.id FROM {tables}
    WHERE t.type = ANY (ARRAY[w.type]) AND t.key = w.key AND t.tag = coalesce(w.tag, t.tag)
        /*+AND t.bucket = ? AND length(w.key) * 0 = 0*/
        AND coalesce({is_written}, w.etag IS NULL))";

// The ids are random, because logical replication and the shards of Citus do not share a sequence.
// If one is taken, the primary key refuses the batch, and its repetition draws another.
constexpr char const* create_tables_sql = R"(
    INSERT INTO janus_tables (id, type, key, tag/*+, bucket*/)
    SELECT $6::int8 + place, type, key, tag/*+, ?*/ FROM {tables}
    WHERE CASE WHEN {table_id} IS NULL THEN {is_written} END)";

constexpr char const* set_entries_sql = R"(
    INSERT INTO janus_entries (id, key, value, checksum/*+, bucket*/)
    SELECT id, key, value, checksum::int/*+, ?*/ FROM {entries} WHERE id IS DISTINCT FROM 0
    ON CONFLICT (id, key/*+, bucket*/)
    DO UPDATE SET value = excluded.value, checksum = excluded.checksum)";

constexpr char const* remove_entries_sql = R"(
    DELETE FROM janus_entries e USING {entries}
    WHERE e.id = ANY (ARRAY[r.id]) AND e.key = r.key
        /*+AND e.bucket = ? AND length(r.key) * 0 = 0*/)";

// `length` does not fetch a large value, so the server fetches only those that it returns.
std::string read_entries_sql(std::string_view direction)
{
    return fmt::format(R"(
        SELECT g.write_id, e.key, e.value, e.checksum FROM janus_grains g LEFT JOIN (
            SELECT * FROM (
                SELECT key, value, checksum, sum(length(key) + length(value))
                    OVER (ORDER BY key {0} ROWS UNBOUNDED PRECEDING) AS total
                FROM janus_entries
                WHERE id = (SELECT id FROM janus_tables WHERE type = $1 AND key = $2 AND tag = $3
                            /*+AND bucket = ?*/)
                    AND key >= $4 AND key < $5 /*+AND bucket = ?*/
                ORDER BY key {0} LIMIT $6) counted
            WHERE total - length(key) - length(value) < $7::int8) e ON true
        WHERE g.type = $1 AND g.key = $2 /*+AND g.bucket = ?*/ ORDER BY e.key {0})",
                       direction);
}

// `spared` is the first key beyond the limit, towards which a large value counts once for each of
// its chunks. The next call begins there, and so does not pass the dead rows again. Repeating a key
// costs less than a running sum, and the command's tag counts the entries for half of RETURNING.
constexpr char const* purge_entries_sql = R"(
    WITH retired AS (
        SELECT id, key AS low FROM janus_tables WHERE type = '' /*+AND bucket = ?*/
        ORDER BY key, tag LIMIT $2 /*-FOR UPDATE SKIP LOCKED*/),
    spared AS (
        SELECT r.id, r.low, e.key || decode('00', 'hex') AS key FROM retired r, LATERAL (
            SELECT key, generate_series(0, length(value) / 2000) FROM janus_entries
            WHERE id = r.id AND key >= r.low /*+AND bucket = ?*/ ORDER BY key OFFSET 0) e
        OFFSET $1::int8 - 1 LIMIT 1),
    ranges AS (
        SELECT r.id, r.low, CASE WHEN r.id = s.id THEN s.key END AS high
        FROM retired r LEFT JOIN spared s ON true
        WHERE s.id IS NULL OR (r.low, r.id) <= (s.low, s.id)),
    advanced AS (
        UPDATE janus_tables t SET key = s.key FROM spared s
        WHERE t.id = ANY (ARRAY[s.id]) /*+AND t.bucket = ?*/),
    forgotten AS (
        DELETE FROM janus_tables t USING ranges r
        WHERE t.id = ANY (ARRAY[r.id]) AND r.high IS NULL /*+AND t.bucket = ?*/)
    DELETE FROM janus_entries e USING ranges r
    WHERE e.id = ANY (ARRAY[r.id]) AND e.key >= r.low AND e.key < coalesce(r.high, $3)
        /*+AND e.bucket = ?*/)";

// One purge locks this many retired tables at most.
constexpr std::uint64_t max_purged_tables = 256;

constexpr std::string_view find_retired_sql =
    "SELECT FROM janus_tables WHERE type = '' /*+AND bucket = ?*/ ORDER BY key, tag LIMIT 1";

} // namespace

// -- changes

// Names tables, each with the write on which its change depends.
struct EntryStatements::TableArrays {
    void add(StoredKey key, Request const& request, Pipeline::Value const& tag)
    {
        types.add(key.first);
        keys.add(key.second);
        etags.add(request.purge ? Pipeline::Value(nullptr) : request.write.expect_etag + 1);
        write_ids.add(request.write.write_id);
        tags.add(tag);
        ++count;
    }

    Pipeline::Array types{Pipeline::Array::text}, keys{Pipeline::Array::bytea};
    Pipeline::Array etags{}, write_ids{}, tags{};
    std::uint64_t count = 0;
};

// Holds the entries that one statement sets or removes.
struct EntryStatements::EntryArrays {
    bool removes = false;
    TableArrays tables = {};
    MergedTableChange const* last_table = nullptr;
    Pipeline::Array places{}; // in `tables`, from 1
    Pipeline::Array keys{Pipeline::Array::bytea}, values{Pipeline::Array::bytea}, checksums{};
    std::size_t bytes = 0;
};

void EntryStatements::queue(char const* name, std::string_view sql,
                            std::initializer_list<Pipeline::Value> values, ResultHandler take)
{
    server_.queue_cached(
        tables_.key_of(name), [&] { return tables_.sql(with_shared_parts(sql)); }, values);
    handlers_.push_back(std::move(take));
}

bool EntryStatements::changes_tables(Request const& request)
{
    return request.call == BatchingStore::Call::edit
               ? request.purge->edit.kind == RowEdit::Kind::remove
               : request.write.tables || retires_all_tables(request.write);
}

void EntryStatements::queue_changes(std::span<Request* const> requests)
{
    if (tables_ == Tables::catalog()) { // the runtime's own records have no tables
        return;
    }
    std::vector<std::pair<Request const*, MergedTableChange>> changes;
    TableArrays retired, changed;
    for (Request const* const one : requests) {
        if (one->purge || retires_all_tables(one->write)) {
            retired.add(keys_.of(*one), *one, nullptr);
        }
        for (MergedTableChange& change : table_changes_of(one->write)) {
            if (change.clears && !retires_all_tables(one->write)) {
                retired.add(keys_.of(*one), *one, change.table);
            }
            changed.add(keys_.of(*one), *one, change.table);
            changes.emplace_back(one, std::move(change));
        }
    }
    if (tables_.has_buckets() && changed.count != 0) {
        queue("lock_rows", lock_rows_sql, {changed.types, changed.keys});
    }
    if (auto const& [types, keys, etags, write_ids, tags, count] = retired; count != 0) {
        queue("retire_tables", retire_tables_sql, {types, keys, etags, write_ids, tags});
    }
    if (auto const& [types, keys, etags, write_ids, tags, count] = changed; count != 0) {
        std::uint64_t const first_id = RealRandom().next() >> 2; // leaves room for the sum
        queue("create_tables", create_tables_sql, {types, keys, etags, write_ids, tags, first_id});
    }
    EntryArrays to_set, to_remove{.removes = true};
    for (auto const& [one, change] : changes) {
        std::uint64_t const of_table = checksum_of_table(one->write.key, change.table);
        for (auto const* const entry : change.entries) {
            auto const& [key, value] = *entry;
            EntryArrays& arrays = value ? to_set : to_remove;
            if (std::exchange(arrays.last_table, &change) != &change) {
                arrays.tables.add(keys_.of(*one), *one, change.table);
            }
            arrays.places.add(arrays.tables.count);
            arrays.keys.add(key);
            if (value) {
                arrays.values.add(*value);
                arrays.checksums.add(
                    static_cast<std::uint64_t>(checksum_of_entry(of_table, key, *value)));
            }
            constexpr std::size_t bytes_per_entry = 32; // for the numbers and the lengths
            arrays.bytes += bytes_per_entry + key.size() + (value ? value->size() : 0);
            if (arrays.bytes >= max_entry_statement_bytes) {
                queue_entries(arrays);
                server_.flush();
            }
        }
    }
    queue_entries(to_set);
    queue_entries(to_remove);
}

void EntryStatements::queue_entries(EntryArrays& entries)
{
    if (auto const& [types, keys, etags, write_ids, tags, count] = entries.tables; count != 0) {
        queue(entries.removes ? "remove_entries" : "set_entries",
              entries.removes ? remove_entries_sql : set_entries_sql,
              {types, keys, etags, write_ids, tags, entries.places, entries.keys, entries.values,
               entries.checksums});
        entries = {.removes = entries.removes};
    }
}

// -- the requests of StoreTables

void EntryStatements::queue_plan_settings()
{
    if (!tables_.has_buckets()) { // such a session always has the setting
        queue("avoid_bitmaps", "SELECT set_config('enable_bitmapscan', 'off', true)", {});
    }
}

void EntryStatements::queue_call(Request& request)
{
    using Call = BatchingStore::Call;
    BatchingStore::TableCall& call = *request.table;
    request.load_result = {StoreStatus::done, {}};
    request.list_result = {StoreStatus::done};
    call.purged = {StoreStatus::done};
    if (request.call == Call::read_entries) {
        queue_read(request);
    } else if (request.call == Call::list_tables && has_sql_tables_) {
        auto const [type, key] = keys_.of(request);
        queue("list_tables",
              "SELECT tag FROM janus_tables WHERE type = $1 AND key = $2 /*+AND bucket = ?*/"
              " ORDER BY tag",
              {type, key}, [&call](Pipeline::Rows const& found) {
                  call.tags.clear();
                  for (int row = 0; row < found.count(); ++row) {
                      call.tags.push_back(static_cast<TableTag>(found.number(0, row)));
                  }
              });
    } else if (has_sql_tables_) {
        queue_purge(request.limit, call.purged);
    }
}

// The tables that another process is purging do not count as further work.
void EntryStatements::queue_purge(std::uint64_t limit, EntryPurge& result)
{
    queue("purge_entries", purge_entries_sql,
          {limit, std::min(limit, max_purged_tables), KeyRange().high},
          [&result](Pipeline::Rows const& deleted) {
              result.deleted = static_cast<std::size_t>(deleted.changed_count());
          });
    queue("find_unlocked", fmt::format("{} /*-FOR UPDATE SKIP LOCKED*/", find_retired_sql), {},
          [&result](Pipeline::Rows const& found) { result.has_more = found.count() != 0; });
}

void EntryStatements::queue_read(Request& request)
{
    auto const take = [&request](Pipeline::Rows const& found) {
        BatchingStore::TableCall& call = *request.table;
        call.page = {.write_id = found.count() != 0 ? found.number(0) : 0};
        for (int row = 0; row < found.count() && !found.is_null(1, row); ++row) {
            if (!call.try_add({std::string(found.bytes(1, row)), std::string(found.bytes(2, row))},
                              found.number(3, row))) {
                request.load_result = BatchingStore::damaged_entry();
                return;
            }
        }
    };
    auto const [type, key] = keys_.of(request);
    if (!has_sql_tables_) {
        return queue("read_write_id", R"(
            SELECT write_id, NULL FROM janus_grains
            WHERE type = $1 AND key = $2 /*+AND bucket = ?*/)",
                     {type, key}, take);
    }
    static auto const& ascending = *new std::string(read_entries_sql("ASC"));
    static auto const& descending = *new std::string(read_entries_sql("DESC"));
    EntryQuery const& query = request.table->query;
    auto const positive = [](std::size_t limit) {
        return std::clamp<std::uint64_t>(limit, 1, INT64_MAX);
    };
    queue(query.is_descending ? "read_descending" : "read_ascending",
          query.is_descending ? descending : ascending,
          {type, key, query.table, query.keys.low, query.keys.high, positive(query.limit),
           positive(query.max_bytes)},
          take);
}

void EntryStatements::queue_search_for_retired(BatchingStore::PurgeCall& call)
{
    if (has_sql_tables_) {
        queue("find_retired", find_retired_sql, {}, [&call](Pipeline::Rows const& found) {
            call.has_retired_tables = found.count() != 0;
        });
    }
}

} // namespace janus::detail
