// Implements the requests of StorePurging in a Batch.

#include <fmt/format.h>

#include "postgresql/lanes/batch.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// The kinds are the values of RowEdit::Kind. Returns the positions of the edits that have
// succeeded.
constexpr char const* edit_rows_sql = R"(
    WITH found AS MATERIALIZED (
        SELECT e.* FROM unnest($1::text[], $2::bytea[], $3::int8[], $4::int8[], $5::int8[],
                               $6::int8[], $7::int8[], $8::int8[], $9::int8[], $10::bytea[],
                               $11::int8[], $12::int8[], $13::int8[]) WITH ORDINALITY
            e(type, key, kind, owner, epoch, etag, write_id, spares, purge_at, bytes, checksum,
              revision, stored_at, place),
        LATERAL (SELECT FROM janus_grains g
                 WHERE g.type = e.type AND g.key = e.key AND g.owner = e.owner
                     AND g.epoch = e.epoch AND g.etag = e.etag
                     AND coalesce(g.write_id, 0) = e.write_id FOR UPDATE SKIP LOCKED) g
        WHERE spares = 0 OR pg_try_advisory_xact_lock_shared(e.owner)),
    postponed AS (UPDATE janus_grains g SET purge_at = f.purge_at FROM found f
                  WHERE kind = 0 AND g.type = ANY (ARRAY[f.type]) AND g.key = f.key),
    rewritten AS (UPDATE janus_grains g SET purge_at = f.purge_at, bytes = f.bytes,
                      checksum = f.checksum, revision = f.revision, stored_at = f.stored_at,
                      etag = g.etag + 1 FROM found f
                  WHERE kind = 1 AND g.type = ANY (ARRAY[f.type]) AND g.key = f.key),
    removed AS (DELETE FROM janus_grains g USING found f
                WHERE kind = 2 AND g.type = ANY (ARRAY[f.type]) AND g.key = f.key),
    dropped AS (DELETE FROM janus_changes c USING found f
                WHERE kind > 0 AND c.type = ANY (ARRAY[f.type]) AND c.key = f.key)
    SELECT place FROM found)";

// With buckets, each kind of edit has a statement of its own, and waits for a locked row. The
// statements take the parameters of `edit_rows_sql`.
std::string bucket_edit_sql(RowEdit::Kind kind)
{
    constexpr char const* pattern = R"(
        WITH edited AS (
            {} unnest($1::text[], $2::bytea[], $3::int8[], $4::int8[], $5::int8[], $6::int8[],
                      $7::int8[], $8::int8[], $9::int8[], $10::bytea[], $11::int8[], $12::int8[],
                      $13::int8[]) WITH ORDINALITY
                e(type, key, kind, owner, epoch, etag, write_id, spares, purge_at, bytes, checksum,
                  revision, stored_at, place)
            WHERE g.type = ANY (ARRAY[e.type]) AND g.key = e.key /*+AND g.bucket = ?*/
                AND g.owner = e.owner AND g.epoch = e.epoch AND g.etag = e.etag
                AND coalesce(g.write_id, 0) = e.write_id AND e.spares = 0
                /*+AND length(e.key) * 0 = 0*/
            RETURNING g.type, g.key, e.kind, e.place),
        dropped AS (DELETE FROM janus_changes c USING edited e
                    WHERE e.kind > 0 AND c.type = ANY (ARRAY[e.type]) AND c.key = e.key
                        /*+AND c.bucket = ?*/)
        SELECT place FROM edited)";
    switch (kind) {
    case RowEdit::Kind::postpone:
        return fmt::format(pattern, "UPDATE janus_grains g SET purge_at = e.purge_at FROM");
    case RowEdit::Kind::rewrite:
        return fmt::format(pattern, R"(
            UPDATE janus_grains g SET purge_at = e.purge_at, bytes = e.bytes, checksum = e.checksum,
                revision = e.revision, stored_at = e.stored_at, etag = g.etag + 1 FROM)");
    case RowEdit::Kind::remove:
        break;
    }
    return fmt::format(pattern, "DELETE FROM janus_grains g USING");
}

} // namespace

void Batch::queue_text(Tables const& tables, std::string_view sql,
                       std::initializer_list<Pipeline::Value> values,
                       std::function<void(Rows const&)> take)
{
    server_.queue_cached(tables.key_of(sql), [&] { return tables.sql(sql); }, values);
    result_handlers_.push_back(std::move(take));
}

void Batch::queue_candidates(Request& request)
{
    static auto const& sql = *new std::string(fmt::format(R"(
        SELECT type, {}, key, purge_at, stored_at, owner,
            /*-NOT pg_try_advisory_xact_lock_shared(owner)*/ /*+true*/
        FROM (SELECT type, key, purge_at, stored_at, owner FROM janus_grains
              WHERE (purge_at > 0 OR indexed_fields = '{{}}') AND purge_at <= $4::int8
                  /*+AND bucket = ?*/
                  AND (purge_at, type, key) > ($3::int8, $1::text, $2::bytea)
              ORDER BY purge_at, type, key LIMIT $5) g)",
                                                          whole_key_sql()));
    auto const take = [&request](Rows const& rows) {
        request.list_result = {StoreStatus::done};
        request.purge->found.clear();
        for (int i = 0; i < rows.count(); ++i) {
            std::string const type(rows.bytes(0, i));
            request.purge->found.push_back({{type, std::string(rows.bytes(1, i))},
                                            {RowTime(static_cast<std::int64_t>(rows.number(3, i))),
                                             {type, std::string(rows.bytes(2, i))}},
                                            RowTime(static_cast<std::int64_t>(rows.number(4, i))),
                                            rows.number(5, i),
                                            rows.number(6, i) != 0});
        }
    };
    auto const& [after, until, limit] = request.purge->query;
    // A plan that sorts would read all candidates for each page.
    queue_text(tables_, "SELECT set_config('enable_sort', 'off', true)", {});
    queue_text(tables_, sql,
               {after.stored_key.type, after.stored_key.key,
                static_cast<std::uint64_t>(after.purge_at.millis()),
                static_cast<std::uint64_t>(until.millis()), std::uint64_t{limit}},
               take);
    queue_text(tables_, "SELECT set_config('enable_sort', 'on', true)", {});
}

void Batch::queue_edits(Group edits)
{
    for (Request* const one : edits) {
        one->commit_result = {StoreStatus::conflict};
    }
    auto const removes_long_key = [](Request const* one) {
        return one->purge->edit.kind == RowEdit::Kind::remove &&
               one->write.key.key.size() > max_plain_key;
    };
    if (edits.empty()) {
        return;
    }
    if (tables_.has_buckets()) {
        std::map<RowEdit::Kind, Group> by_kind;
        for (Request* const one : edits) {
            by_kind[one->purge->edit.kind].push_back(one);
        }
        for (auto const& [kind, group] : by_kind) {
            queue_edits_with(bucket_edit_sql(kind), group);
        }
    } else {
        queue_edits_with(edit_rows_sql, edits);
    }
    for (Request const* const one : edits) {
        if (removes_long_key(one)) {
            queue_whole_key_removal(keys_.of(*one).second);
        }
    }
    queue_deleted_logical_time(edits);
}

// The time is the `etag` of a row of `janus_changes`, which the statement "read" returns. Each
// transaction adds a row and removes the lower ones, so that it need not wait for another node.
void Batch::queue_deleted_logical_time(Group const& edits)
{
    Timestamp highest;
    for (Request const* const one : edits) {
        if (RowEdit const& edit = one->purge->edit; edit.kind == RowEdit::Kind::remove) {
            highest = std::max(highest, edit.logical_time);
        }
    }
    if (highest == Timestamp()) {
        return;
    }
    auto const micros = static_cast<std::uint64_t>(highest.micros());
    queue_text(all_types_, R"(
        INSERT INTO janus_changes (type, key, etag, bytes/*+, bucket*/)
        VALUES ('', 'deleted', $1::int8, ''/*+, ?*/) ON CONFLICT DO NOTHING)",
               {micros});
    queue_text(all_types_, R"(
        DELETE FROM janus_changes WHERE type = '' AND key = 'deleted'
            /*+AND bucket = ? AND etag < $1::int8*/
            /*-AND etag = ANY (ARRAY(
                SELECT etag FROM janus_changes
                WHERE type = '' AND key = 'deleted' AND etag < $1::int8
                FOR UPDATE SKIP LOCKED))*/)",
               {micros});
}

void Batch::note_deleted(Timestamp logical_time) const
{
    if (deleted_logical_time_ == nullptr) {
        return;
    }
    Timestamp known = *deleted_logical_time_;
    while (known < logical_time &&
           !deleted_logical_time_->compare_exchange_weak(known, logical_time)) {
    }
}

void Batch::queue_edits_with(std::string_view sql, Group const& edits)
{
    KeyArrays const rows(keys_, edits);
    Pipeline::Array kinds, owners, epochs, etags, ids, spares, due, bytes(Pipeline::Array::bytea);
    Pipeline::Array checksums, revisions, times;
    for (Request const* const one : edits) {
        RowEdit const& edit = one->purge->edit;
        kinds.add(static_cast<std::uint64_t>(edit.kind));
        owners.add(edit.row.owner);
        epochs.add(edit.row.epoch);
        etags.add(edit.row.etag);
        ids.add(edit.row.write_id);
        spares.add(std::uint64_t{must_test_lock(edit.only_if_owner_dead, edit.row.owner)});
        due.add(static_cast<std::uint64_t>(edit.row.purge_at.millis()));
        bytes.add(edit.kind == RowEdit::Kind::rewrite ? edit.row.bytes : Pipeline::Value(nullptr));
        checksums.add(stored_checksum_of_rewrite(edit.key, edit.row));
        revisions.add(edit.row.revision);
        times.add(static_cast<std::uint64_t>(edit.row.stored_at.millis()));
    }
    queue_text(tables_, sql,
               {rows.types, rows.keys, kinds, owners, epochs, etags, ids, spares, due, bytes,
                checksums, revisions, times},
               [edits](Rows const& found) {
                   for (int row = 0; row < found.count(); ++row) {
                       edits[found.number(0, row) - 1]->commit_result = {StoreStatus::done};
                   }
               });
}

// Grains of several types share a whole key. The UPDATE makes the first write of such a grain wait,
// so that the DELETE either sees its claim, or the write stores the key again.
void Batch::queue_whole_key_removal(std::string_view stored_key)
{
    queue_text(tables_,
               "UPDATE janus_changes SET etag = 0 WHERE type = '' AND key = $1 /*+AND bucket = ?*/",
               {stored_key});
    queue_text(all_types_, R"(
        WITH RECURSIVE types(name) AS (
            SELECT min(type) FROM janus_grains /*+WHERE bucket = ?*/
            UNION ALL SELECT (SELECT min(type) FROM janus_grains
                              WHERE type > name /*+AND bucket = ?*/)
                      FROM types WHERE name IS NOT NULL)
        DELETE FROM janus_changes WHERE type = '' AND key = $1 /*+AND bucket = ?*/ AND NOT EXISTS (
            SELECT FROM janus_grains
            WHERE type = ANY (ARRAY(SELECT name FROM types)) AND key = $1 /*+AND bucket = ?*/))",
               {stored_key});
}

void Batch::queue_purge_times(Group const& commits)
{
    if (commits.empty()) {
        return;
    }
    KeyArrays const rows(keys_, commits);
    Pipeline::Array times, ids;
    for (Request const* const one : commits) {
        times.add(static_cast<std::uint64_t>(one->write.purge_at.millis()));
        ids.add(one->write.write_id);
    }
    queue_text(tables_, R"(
        UPDATE janus_grains g SET purge_at = w.due
        FROM unnest($1::text[], $2::bytea[], $3::int8[], $4::int8[]) w(type, key, due, write_id)
        WHERE g.type = ANY (ARRAY[w.type]) AND g.key = w.key AND g.write_id = w.write_id
            /*+AND g.bucket = ? AND length(w.key) * 0 = 0*/
            AND g.purge_at NOT BETWEEN 1 AND w.due)",
               {rows.types, rows.keys, times, ids});
}

} // namespace janus::detail
