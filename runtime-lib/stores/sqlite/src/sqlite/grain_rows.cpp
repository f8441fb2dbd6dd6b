// The SQL for the rows of grains: their tables, the requests for single grains, and the purge.
#include "sqlite/grain_rows.hpp"

#include <set>
#include <utility>

#include <fmt/format.h>
#include <sqlite3.h>

#include <janus/string.hpp>

#include "store/hashes.hpp"
#include "store/memory_store.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

// -- tables

namespace {

// A listing has one part for each table, and SQLite allows 500 parts.
constexpr std::int64_t max_own_tables = 490;

std::string for_table(std::string_view sql, std::string_view table)
{
    return String(sql).replace("grains", String(table)).to_std();
}

// The index for the purge uses no column that a plain write assigns.
void create_row_indexes(SqliteConnection& connection, std::string_view table)
{
    constexpr char const* sql = R"(
        CREATE INDEX janus_grains_due ON grains (next_reminder) WHERE next_reminder > 0;
        CREATE INDEX janus_grains_purge ON grains (purge_at, type, key)
            WHERE purge_at > 0 OR indexed_fields = '{}')";
    connection.run(for_table(sql, table).c_str());
}

// Returns the tables of single types from both `janus_types` and the indexes. The list reveals a
// table that was dropped, and the indexes reveal a table that a damaged list lacks.
std::set<std::string> own_table_names(SqliteConnection& connection)
{
    std::set<std::string> names;
    SqliteStatement indexed(connection, "SELECT tbl_name FROM sqlite_master WHERE tbl_name <> "
                                        "'grains' AND name = 'janus_' || tbl_name || '_purge'");
    while (indexed.step()) {
        names.insert(indexed.bytes(0));
    }
    try {
        for (SqliteStatement types(connection, "SELECT type FROM janus_types"); types.step();) {
            names.insert(table_name_of(types.bytes(0)));
        }
    } catch (SqliteError const& error) {
        if (error.code() != SQLITE_CORRUPT && error.code() != SQLITE_ERROR) {
            throw;
        }
    }
    return names;
}

} // namespace

std::string create_row_table_sql(std::string_view table)
{
    return for_table(R"(CREATE TABLE IF NOT EXISTS grains (
    type TEXT NOT NULL, key BLOB NOT NULL, etag INTEGER NOT NULL, epoch INTEGER NOT NULL,
    owner INTEGER NOT NULL, write_id INTEGER NOT NULL, revision INTEGER NOT NULL,
    stored_at INTEGER NOT NULL, bytes BLOB, checksum INTEGER NOT NULL DEFAULT 0,
    next_reminder INTEGER NOT NULL DEFAULT 0, indexed_fields TEXT, plain_fields TEXT,
    purge_at INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (type, key)))",
                     table);
}

void create_shared_table(SqliteConnection& connection)
{
    connection.run(create_row_table_sql("grains").c_str());
    create_row_indexes(connection, "grains");
    connection.run(
        "CREATE TABLE janus_types (type TEXT PRIMARY KEY, name TEXT NOT NULL) WITHOUT ROWID");
}

bool has_own_table(SqliteConnection& connection, std::string_view type)
{
    return own_table_names(connection).contains(table_name_of(type));
}

bool has_more_shared_rows(SqliteConnection& connection, std::string_view type, std::int64_t count)
{
    return SqliteStatement(connection, "SELECT 1 FROM grains WHERE type = ? LIMIT 1 OFFSET ?")
        .bind(1, type)
        .bind(2, count)
        .step();
}

// `janusc schema sql` may have created the empty table already. Creating its indexes always changes
// the schema version, by which other connections notice the move. The rows get the order in which
// the backfill visits them, and the subquery lets the deletion visit each page once.
void move_to_own_table(SqliteConnection& connection, std::string_view type)
{
    constexpr char const* move = R"(
        INSERT INTO janus_types VALUES ({0}, '{1}');
        INSERT INTO {1} SELECT type, key, etag, epoch, owner, write_id, revision, stored_at, bytes,
            checksum, next_reminder, indexed_fields, plain_fields, purge_at
            FROM grains WHERE type = {0} ORDER BY key;
        DELETE FROM grains WHERE rowid IN (SELECT rowid FROM grains WHERE type = {0}))";
    connection.run("BEGIN IMMEDIATE");
    if (!has_own_table(connection, type)) {
        if (connection.number("SELECT count(*) FROM janus_types") >= max_own_tables) {
            throw SqliteError(SQLITE_ERROR,
                              fmt::format("at most {} types can expose fields", max_own_tables));
        }
        std::string const table = table_name_of(type);
        connection.run(create_row_table_sql(table).c_str());
        connection.run(fmt::format(move, quote_sql(type, '\''), table).c_str());
        create_row_indexes(connection, table);
    }
    connection.run("COMMIT");
}

RowTables::RowTables(SqliteConnection& connection)
    : connection_(connection), read_schema_version_(connection, "PRAGMA schema_version")
{}

void RowTables::refresh()
{
    read_schema_version_.step();
    std::int64_t const version = read_schema_version_.number(0);
    read_schema_version_.reset();
    if (version == schema_version_) {
        return;
    }
    std::map<std::string, Table, std::less<>> listed;
    for (std::string const& name : own_table_names(connection_)) {
        listed[name].name = name;
    }
    by_type_.clear();
    own_.swap(listed);
    unions_.clear();
    schema_version_ = version;
}

SqliteStatement& RowTables::statement(std::string_view type, char const* sql)
{
    auto known = by_type_.find(type);
    if (known == by_type_.end()) {
        auto const own = own_.find(table_name_of(type));
        known = by_type_.emplace(type, own != own_.end() ? &own->second : &shared_).first;
    }
    Table& table = *known->second;
    auto found = table.statements.find(sql);
    if (found == table.statements.end()) {
        std::string const text = for_table(sql, table.name);
        found = table.statements.try_emplace(sql, connection_, text.c_str()).first;
    }
    return found->second;
}

SqliteStatement& RowTables::union_of(char const* select, std::string_view ending)
{
    auto found = unions_.find(select);
    if (found == unions_.end()) {
        std::string text = select;
        for (auto const& [name, table] : own_) {
            text += " UNION ALL " + for_table(select, table.name);
        }
        text.append(" ").append(ending);
        found = unions_.try_emplace(select, connection_, text.c_str()).first;
    }
    return found->second;
}

void RowTables::reset() noexcept
{
    auto const reset_all = [](Statements& statements) {
        for (auto& [sql, statement] : statements) {
            statement.reset();
        }
    };
    read_schema_version_.reset();
    reset_all(shared_.statements);
    for (auto& [name, table] : own_) {
        reset_all(table.statements);
    }
    reset_all(unions_);
}

// -- single grains

namespace {

constexpr std::size_t cached_row_ids = 32'768; // entries of `row_ids_`, which take 256 KiB

// The last column shows whether the index has led to the row of this key.
constexpr char const* select_sql =
    "SELECT etag, epoch, owner, write_id, revision, stored_at, bytes, checksum,"
    " next_reminder, indexed_fields, plain_fields,"
    " (SELECT type = ?1 AND key = ?2 FROM grains WHERE rowid = found.rowid)"
    " FROM grains AS found WHERE type = ?1 AND key = ?2";
constexpr char const* insert_sql =
    "INSERT INTO grains (type, key, etag, epoch, owner, write_id, revision, stored_at,"
    " bytes, checksum, next_reminder, indexed_fields, plain_fields)"
    " VALUES (?1, ?2, 1, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?13, ?14)"
    " ON CONFLICT (type, key) DO NOTHING";
constexpr char const* update_sql =
    "UPDATE grains SET etag = etag + 1, write_id = ?5, revision = ?6, stored_at = ?7,"
    " bytes = iif(?12, bytes, ?8), checksum = ?9, next_reminder = ?10,"
    " indexed_fields = ?13, plain_fields = ?14"
    " WHERE type = ?1 AND key = ?2 AND owner = ?4 AND etag = ?11 AND epoch = ?3";
constexpr char const* end_claim_sql =
    "DELETE FROM claims WHERE type = ?1 AND key = ?2 AND owner = ?3 AND epoch = ?4";
constexpr char const* take_over_sql =
    "UPDATE grains SET owner = ?3, epoch = ?4 WHERE type = ?1 AND key = ?2";
constexpr char const* copy_to_piece_sql =
    "INSERT INTO pieces SELECT type, key, 0, bytes FROM grains"
    " WHERE type = ?1 AND key = ?2 AND bytes > x''";
constexpr char const* empty_row_sql = "UPDATE grains SET bytes = x'' WHERE type = ?1 AND key = ?2";
// After ANALYZE of a small table, SQLite would find the highest id by scanning an index.
constexpr char const* move_to_end_sql =
    "UPDATE grains SET rowid = (SELECT max(rowid) + 1 FROM grains NOT INDEXED)"
    " WHERE type = ?1 AND key = ?2";

SqliteStatement& bind_key(SqliteStatement& statement, StoreKey const& key)
{
    statement.reset();
    return statement.bind(1, std::string_view(key.type)).bind_blob(2, key.key);
}

void bind_json(SqliteStatement& statement, int index, std::string_view json)
{
    if (json.empty()) {
        statement.bind_null(index);
    } else {
        statement.bind(index, json);
    }
}

// SQLite rewrites the entries of every index whose column is assigned, even if its value stays. It
// assigns a parameter faster than it copies a column.
std::string fast_update_sql(bool sets_indexed_fields, char const* bytes_condition = "bytes > x''")
{
    return std::string("UPDATE OR FAIL grains SET etag = ?11 + 1, epoch = ?3, owner = ?4,"
                       " write_id = ?5, revision = ?6, stored_at = ?7, bytes = ?8, checksum = ?9,"
                       " plain_fields = ?14") +
           (sets_indexed_fields ? ", indexed_fields = ?13 WHERE"
                                : " WHERE indexed_fields IS ?13 AND") +
           " type = ?1 AND key = ?2 AND owner = ?4 AND etag = ?11 AND epoch = ?3"
           " AND next_reminder = ?10 AND " +
           bytes_condition + " AND ?12 = rowid";
}

ListResult keys_of(SqliteStatement& statement)
{
    ListResult found{StoreStatus::done};
    while (statement.step()) {
        found.keys.push_back({statement.bytes(0), statement.bytes(1)});
        found.last_due = statement.number(2);
        found.revisions.push_back(static_cast<std::uint32_t>(statement.number(3)));
        found.times.push_back({RowTime(statement.number(4)), RowTime(statement.number(2))});
    }
    statement.reset();
    return found;
}

} // namespace

GrainRows::GrainRows(StoreFile& file, RowTables& tables)
    : file_(file), tables_(tables), row_ids_(cached_row_ids),
      extend_piece_(file.connection(),
                    "UPDATE OR FAIL pieces SET bytes = CAST(bytes || ?3 AS BLOB) WHERE rowid ="
                    " (SELECT rowid FROM pieces WHERE type = ?1 AND key = ?2"
                    " ORDER BY etag DESC LIMIT 1) AND length(bytes) < ?4"),
      claimant_(file.connection(), "SELECT owner, epoch FROM claims WHERE type = ?1 AND key = ?2"),
      claim_(file.connection(),
             "REPLACE INTO claims (type, key, owner, epoch) VALUES (?1, ?2, ?3, ?4)"),
      release_(file.connection(), "DELETE FROM claims WHERE type = ?1 AND key = ?2 AND owner = ?3"),
      end_claim_(file.connection(), end_claim_sql),
      pieces_(file.connection(),
              "SELECT rowid, length(bytes) FROM pieces WHERE type = ?1 AND key = ?2 ORDER BY etag"),
      add_piece_(file.connection(), "INSERT INTO pieces VALUES (?1, ?2, ?3, ?4)"),
      drop_pieces_(file.connection(), "DELETE FROM pieces WHERE type = ?1 AND key = ?2")
{}

SqliteStatement& GrainRows::for_row(StoreKey const& key, char const* sql)
{
    return bind_key(tables_.statement(key.type, sql), key);
}

LoadResult GrainRows::load(StoreKey const& key, std::size_t max_bytes)
{
    StoreRow row = locate(key, max_bytes);
    if (row.owner == own_number()) {
        return {StoreStatus::done, std::move(row)};
    }
    return take_over(
        {.key = key, .to = own_number(), .only_if_owner_dead = true, .max_bytes = max_bytes},
        std::move(row));
}

LoadResult GrainRows::load_unclaimed(StoreKey const& key, std::size_t max_bytes)
{
    StoreRow row = read(key, max_bytes);
    auto const former = static_cast<std::int64_t>(std::exchange(row.owner, own_number()));
    if (former != 0 && file_.is_alive(former)) {
        return {StoreStatus::elsewhere, {}, file_.process_id(former)};
    }
    ++row.epoch;
    has_loaded_unclaimed_ = true;
    return {.status = StoreStatus::done, .row = std::move(row), .is_unclaimed = true};
}

// Only `load_unclaimed` returns an epoch that the row has yet to get.
void GrainRows::claim_if_unclaimed(StoreWrite const& write, std::uint64_t owner)
{
    StoreRow row = read_without_pieces(write.key);
    if (owner == own_number() && row.epoch + 1 == write.epoch && row.etag == write.expect_etag) {
        take_over({.key = write.key, .to = owner, .only_if_owner_dead = true, .max_bytes = 0},
                  std::move(row));
    }
}

LoadResult GrainRows::claim(StoreClaim const& claim)
{
    StoreRow row = read_without_pieces(claim.key);
    if (FormerOwners const* const former = claim.from_any.get()) {
        bool const is_spared = std::ranges::count(former->if_dead, row.owner) != 0 &&
                               file_.is_alive(static_cast<std::int64_t>(row.owner));
        if (is_vacant(row, *former) && !is_spared) {
            return take_over(claim, std::move(row));
        }
        return {StoreStatus::done, row.owner == own_number()
                                       ? with_pieces(claim.key, std::move(row), claim.max_bytes)
                                       : row};
    }
    bool const is_as_read = row.owner == claim.from && row.epoch == claim.epoch;
    return is_as_read ? take_over(claim, std::move(row)) : LoadResult{StoreStatus::conflict, {}};
}

LoadResult GrainRows::take_over(StoreClaim const& claim, StoreRow row)
{
    auto const former = static_cast<std::int64_t>(std::exchange(row.owner, claim.to));
    if (claim.only_if_owner_dead && former != 0 && file_.is_alive(former)) {
        return {StoreStatus::elsewhere, {}, file_.process_id(former)};
    }
    ++row.epoch;
    run((row.etag != 0 ? for_row(claim.key, take_over_sql) : bind_key(claim_, claim.key))
            .bind(3, row.owner)
            .bind(4, row.epoch));
    return {StoreStatus::done, claim.to == own_number()
                                   ? with_pieces(claim.key, std::move(row), claim.max_bytes)
                                   : std::move(row)};
}

ListResult GrainRows::list(StoreKey const& from, std::uint64_t limit)
{
    SqliteStatement& list =
        tables_.union_of("SELECT type, key, next_reminder, revision, stored_at FROM grains"
                         " WHERE (type, key) >= (?1, ?2) AND bytes IS NOT NULL",
                         "ORDER BY 1, 2 LIMIT ?3");
    return keys_of(bind_key(list, from).bind(3, limit));
}

// After ANALYZE of a small table, SQLite would scan that table, or seek to the first lower bound.
ListResult GrainRows::due(std::int64_t from, std::int64_t until, std::uint64_t limit)
{
    SqliteStatement& due =
        tables_.union_of("SELECT type, key, next_reminder, 0, 0 FROM grains"
                         " INDEXED BY janus_grains_due"
                         " WHERE next_reminder >= ?1 AND next_reminder <= ?2 AND next_reminder > 0",
                         "ORDER BY 3 LIMIT ?3");
    return keys_of(due.bind(1, from).bind(2, until).bind(3, limit));
}

// Binds the parameters that `insert_sql`, `update_sql` and `fast_update_sql` share. The caller
// binds ?12.
bool GrainRows::write_row(SqliteStatement& statement, StoreWrite const& write, std::uint64_t owner,
                          bool is_piece)
{
    statement.bind(1, std::string_view(write.key.type)).bind_blob(2, write.key.key);
    statement.bind(3, write.epoch).bind(4, owner);
    statement.bind(5, write.write_id).bind(6, std::uint64_t{write.revision});
    statement.bind(7, write.stored_at.millis()).bind(9, stored_checksum(write));
    statement.bind(10, write.next_reminder.millis());
    if (write.erase) {
        statement.bind_null(8);
    } else {
        statement.bind_blob(8, is_piece ? std::string_view() : write.bytes.str());
    }
    bind_json(statement, 13, columns_after(write).indexed);
    bind_json(statement, 14, columns_after(write).plain);
    if (write.expect_etag != 0) {
        statement.bind(11, write.expect_etag);
    }
    return run(statement);
}

std::int64_t& GrainRows::cached_row_id(StoreKey const& key)
{
    return row_ids_[StoreKeyHash()(key) % cached_row_ids];
}

bool GrainRows::try_fast_write(StoreWrite const& write, std::uint64_t owner, bool is_piece)
{
    static auto const& plain = *new std::string(fast_update_sql(/*sets_indexed_fields=*/false));
    static auto const& indexed = *new std::string(fast_update_sql(/*sets_indexed_fields=*/true));
    static auto const& with_pieces =
        *new std::string(fast_update_sql(/*sets_indexed_fields=*/false, "bytes = x''"));
    std::int64_t& row_id = cached_row_id(write.key);
    auto const update_by = [&](std::string const& sql) {
        return write_row(tables_.statement(write.key.type, sql.c_str()).bind(12, row_id), write,
                         owner, is_piece);
    };
    auto const update = [&] {
        return is_piece ? update_by(with_pieces)
                        : update_by(plain) ||
                              (!columns_after(write).indexed.empty() && update_by(indexed));
    };
    if (row_id != 0 && update()) {
        return true;
    }
    SqliteStatement& find =
        for_row(write.key, "SELECT rowid FROM grains WHERE type = ?1 AND key = ?2");
    std::int64_t const found = find.step() ? find.number(0) : 0;
    find.reset();
    // A second attempt can succeed only if the cached id was wrong.
    return std::exchange(row_id, found) != found && update();
}

// First writes the row, on the fast path if possible, which also checks for a conflict. Then it
// updates the pieces. An append extends the last piece or adds one, after moving the bytes of the
// row into a first piece. A snapshot drops all pieces, and becomes a piece itself if it is large.
CommitResult GrainRows::write(StoreWrite const& write, std::uint64_t owner)
{
    if (has_loaded_unclaimed_) {
        claim_if_unclaimed(write, owner);
    }
    bool const first = write.expect_etag == 0;
    bool const is_piece = write.appends || (!write.erase && write.bytes.size() >= large_value);
    CommitResult const done{StoreStatus::done, write.expect_etag + 1};
    bool const is_fast = !first && try_fast_write(write, owner, is_piece);
    if (is_fast && !is_piece) {
        return done;
    }
    // The first write replaces the claim with a row. One that is its own claim must find none.
    auto const write_slowly = [&] {
        SqliteStatement& statement =
            tables_.statement(write.key.type, first ? insert_sql : update_sql);
        if (first) {
            return (write.claim ? read_claim(write.key).owner == 0
                                : run(bind_key(end_claim_, write.key)
                                          .bind(3, owner)
                                          .bind(4, write.epoch))) &&
                   write_row(statement, write, owner, is_piece);
        }
        return write_row(statement.bind(12, std::int64_t{write.appends}), write, owner, is_piece);
    };
    if (!is_fast && !write_slowly()) {
        return {StoreStatus::conflict, write.expect_etag};
    }
    if (write.appends && try_extend_last_piece(write)) {
        return done;
    }
    bool had_bytes_in_row = false;
    if (write.appends) {
        had_bytes_in_row = !is_fast && run(for_row(write.key, copy_to_piece_sql)) &&
                           run(for_row(write.key, empty_row_sql));
    } else {
        // Even a first write may find pieces, because a row that is deleted by hand leaves them.
        bind_key(drop_pieces_, write.key).run();
        had_bytes_in_row = !first && file_.connection().changes() == 0;
    }
    std::string_view bytes = write.bytes.str();
    if (!write.appends && bytes.size() > max_piece_bytes) {
        run(bind_key(add_piece_, write.key)
                .bind(3, write.expect_etag)
                .bind_blob(4, bytes.substr(0, max_piece_bytes)));
        bytes.remove_prefix(max_piece_bytes);
    }
    if (is_piece) {
        run(bind_key(add_piece_, write.key).bind(3, done.etag).bind_blob(4, bytes));
    }
    // SQLite does not merge the pages of rows that have shrunk, so each would need its own write.
    if (is_piece && had_bytes_in_row) {
        run(for_row(write.key, move_to_end_sql));
    }
    return done;
}

// A new piece also changes a page of the index, and costs the next snapshot a deletion.
bool GrainRows::try_extend_last_piece(StoreWrite const& write)
{
    return write.bytes.size() < large_value &&
           run(bind_key(extend_piece_, write.key)
                   .bind_blob(3, write.bytes.str())
                   .bind(4, std::uint64_t{large_value - write.bytes.size()}));
}

void GrainRows::release(StoreKey const& key)
{
    bind_key(release_, key).bind(3, file_.own_number()).run();
}

StoreRow GrainRows::read(StoreKey const& key, std::size_t max_bytes)
{
    return with_pieces(key, read_without_pieces(key), max_bytes);
}

StoreRow GrainRows::locate(StoreKey const& key, std::size_t max_bytes)
{
    StoreRow row = read_without_pieces(key);
    return row.owner == own_number() ? with_pieces(key, std::move(row), max_bytes) : row;
}

StoreRow GrainRows::read_without_pieces(StoreKey const& key)
{
    SqliteStatement& select = for_row(key, select_sql);
    if (!select.step()) {
        return read_claim(key);
    }
    if (select.number(11) == 0) {
        throw SqliteError(SQLITE_CORRUPT, "the index leads to another row");
    }
    StoreRow row;
    row.etag = static_cast<std::uint64_t>(select.number(0));
    row.epoch = static_cast<std::uint64_t>(select.number(1));
    row.owner = static_cast<std::uint64_t>(select.number(2));
    row.next_reminder = RowTime(select.number(8));
    row.write_id = static_cast<std::uint64_t>(select.number(3));
    row.revision = static_cast<std::uint32_t>(select.number(4));
    row.stored_at = RowTime(select.number(5));
    row.has_state = !select.is_null(6);
    row.bytes = select.bytes(6);
    row.checksum = static_cast<std::uint64_t>(select.number(7));
    row.columns = {select.bytes(9), select.bytes(10)};
    select.reset();
    row.checksum = written_checksum(key, row);
    return row;
}

StoreRow GrainRows::with_pieces(StoreKey const& key, StoreRow row, std::size_t max_bytes)
{
    std::size_t size = row.bytes.size();
    if (row.has_state && size == 0) { // a row that has bytes has no pieces
        for (bind_key(pieces_, key); pieces_.step();) {
            size += static_cast<std::size_t>(pieces_.number(1));
            if (size <= max_bytes) {
                file_.connection().read_blob("pieces", "bytes", pieces_.number(0), row.bytes);
            }
        }
        pieces_.reset();
    }
    if (size > max_bytes) {
        omit_state(row, size);
    }
    return row;
}

StoreRow GrainRows::read_claim(StoreKey const& key)
{
    StoreRow row;
    if (bind_key(claimant_, key).step()) {
        row.owner = static_cast<std::uint64_t>(claimant_.number(0));
        row.epoch = static_cast<std::uint64_t>(claimant_.number(1));
    }
    claimant_.reset();
    return row;
}

bool GrainRows::run(SqliteStatement& statement)
{
    statement.run();
    return file_.connection().changes() == 1;
}

void GrainRows::reset() noexcept
{
    for (SqliteStatement* const statement :
         {&claimant_, &claim_, &release_, &end_claim_, &pieces_, &add_piece_, &drop_pieces_}) {
        statement->reset();
    }
    tables_.reset();
}

// -- the purge

namespace {

std::string if_unchanged(std::string const& statement)
{
    return statement + " WHERE type = ?1 AND key = ?2 AND owner = ?3 AND epoch = ?4"
                       " AND etag = ?5 AND write_id = ?6";
}

} // namespace

RowPurging::RowPurging(StoreFile& file, RowTables& tables)
    : file_(file), tables_(tables), remove_claim_(file.connection(), end_claim_sql),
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
    bind_key(list, query.after.stored_key)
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
    bind_key(statement_for(change), change.key).bind(3, owner).bind(4, change.row.epoch).run();
    if (file_.connection().changes() != 1) {
        return {StoreStatus::conflict};
    }
    if (change.kind != RowEdit::Kind::postpone && change.row.etag != 0) {
        bind_key(drop_pieces_, change.key).run();
    }
    return {StoreStatus::done};
}

void RowPurging::schedule(StoreWrite const& write)
{
    constexpr char const* sql = "UPDATE grains SET purge_at = ?3 WHERE type = ?1 AND key = ?2"
                                " AND purge_at NOT BETWEEN 1 AND ?3";
    bind_key(tables_.statement(write.key.type, sql), write.key)
        .bind(3, write.purge_at.millis())
        .run();
}

} // namespace janus::detail
