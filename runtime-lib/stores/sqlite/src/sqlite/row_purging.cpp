#include "sqlite/row_purging.hpp"

#include <map>

#include "store/hashes.hpp"

namespace janus::detail {

namespace {

std::string if_unchanged(std::string const& statement)
{
    return statement + " WHERE type = ?1 AND key = ?2 AND owner = ?3 AND epoch = ?4"
                       " AND etag = ?5 AND write_id = ?6";
}

SqliteStatement& for_row(SqliteStatement& statement, StoreKey const& key)
{
    return statement.bind(1, std::string_view(key.type)).bind_blob(2, key.key);
}

} // namespace

RowPurging::RowPurging(StoreFile& file, RowTables& tables)
    : file_(file), tables_(tables),
      remove_claim_(
          file.connection(),
          "DELETE FROM claims WHERE type = ?1 AND key = ?2 AND owner = ?3 AND epoch = ?4"),
      drop_pieces_(file.connection(), "DELETE FROM pieces WHERE type = ?1 AND key = ?2"),
      record_deletion_(file.connection(),
                       "INSERT INTO janus_deletions VALUES (1, ?1) ON CONFLICT"
                       " DO UPDATE SET logical_time = ?1 WHERE logical_time < ?1")
{}

std::vector<PurgeCandidate> RowPurging::list(CandidateQuery const& query)
{
    constexpr char const* rows = R"(
        SELECT purge_at, type, key, stored_at, owner FROM grains INDEXED BY janus_grains_purge
        WHERE (purge_at > 0 OR indexed_fields = '{}') AND purge_at <= ?4
            AND (purge_at, type, key) > (?3, ?1, ?2))";
    SqliteStatement& list = tables_.union_of(rows, R"(
        UNION ALL SELECT * FROM (
            SELECT 0, type, key, 0, owner FROM claims
            WHERE ?3 = 0 AND (type, key) > (?1, ?2) ORDER BY 2, 3 LIMIT ?5)
        ORDER BY 1, 2, 3 LIMIT ?5)");
    for_row(list, query.after.stored_key)
        .bind(3, query.after.purge_at.millis())
        .bind(4, query.until.millis());
    list.bind(5, std::uint64_t{query.limit});
    std::vector<PurgeCandidate> found;
    std::map<std::int64_t, bool> is_alive{{0, false}}; // saves a system call for each row
    while (list.step()) {
        StoreKey const key{list.bytes(1), list.bytes(2)};
        std::int64_t const owner = list.number(4);
        if (!is_alive.contains(owner)) {
            is_alive[owner] = file_.is_alive(owner);
        }
        found.push_back({key,
                         {RowTime(list.number(0)), key},
                         RowTime(list.number(3)),
                         static_cast<std::uint64_t>(owner),
                         is_alive[owner]});
    }
    list.reset();
    return found;
}

SqliteStatement& RowPurging::statement_for(RowEdit const& change)
{
    static auto const& remove = *new std::string(if_unchanged("DELETE FROM grains"));
    static auto const& postpone = *new std::string(if_unchanged("UPDATE grains SET purge_at = ?7"));
    static auto const& rewrite =
        *new std::string(if_unchanged("UPDATE grains SET purge_at = ?7, bytes = ?8, checksum = ?9,"
                                      " revision = ?10, stored_at = ?11, etag = etag + 1"));
    StoreRow const& row = change.row;
    auto const prepared = [&](std::string const& sql) -> SqliteStatement& {
        return tables_.statement(change.key.type, sql.c_str())
            .bind(5, row.etag)
            .bind(6, row.write_id);
    };
    if (change.kind == RowEdit::Kind::remove) {
        return row.etag == 0 ? remove_claim_ : prepared(remove);
    }
    if (change.kind == RowEdit::Kind::postpone) {
        return prepared(postpone).bind(7, row.purge_at.millis());
    }
    return prepared(rewrite)
        .bind(7, row.purge_at.millis())
        .bind_blob(8, row.bytes)
        .bind(9, stored_checksum_of_rewrite(change.key, row))
        .bind(10, std::uint64_t{row.revision})
        .bind(11, row.stored_at.millis());
}

CommitResult RowPurging::edit(RowEdit const& change)
{
    if (change.kind == RowEdit::Kind::remove) { // a restore relies on this despite a conflict
        record_deletion_.bind(1, change.logical_time.micros()).run();
    }
    auto const owner = static_cast<std::int64_t>(change.row.owner);
    if (change.only_if_owner_dead && owner != 0 && file_.is_alive(owner)) {
        return {StoreStatus::conflict};
    }
    for_row(statement_for(change), change.key).bind(3, owner).bind(4, change.row.epoch).run();
    if (file_.connection().changes() != 1) {
        return {StoreStatus::conflict};
    }
    if (change.kind != RowEdit::Kind::postpone && change.row.etag != 0) {
        for_row(drop_pieces_, change.key).run();
    }
    return {StoreStatus::done};
}

void RowPurging::schedule(StoreWrite const& write)
{
    constexpr char const* sql = "UPDATE grains SET purge_at = ?3 WHERE type = ?1 AND key = ?2"
                                " AND purge_at NOT BETWEEN 1 AND ?3";
    for_row(tables_.statement(write.key.type, sql), write.key)
        .bind(3, write.purge_at.millis())
        .run();
}

} // namespace janus::detail
