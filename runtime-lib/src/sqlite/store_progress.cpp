#include "sqlite/store_progress.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include <boost/endian/conversion.hpp>
#include <fmt/format.h>
#include <sqlite3.h>

#include "sqlite/log_index.hpp"
#include "store/checksum.hpp"
#include "store/writer_history.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t number_bytes = 8;
constexpr std::size_t slot_bytes = 3 * number_bytes;
constexpr std::size_t record_bytes = 6 * number_bytes;
// Each process has a slot of its own as a rule, so that a slow one overwrites no later commit.
constexpr std::size_t commit_slots = 16;

std::string with_checksum(std::initializer_list<std::uint64_t> numbers)
{
    std::string bytes;
    auto const add = [&](std::uint64_t number) {
        boost::endian::native_to_little_inplace(number);
        bytes.append(reinterpret_cast<char const*>(&number), number_bytes);
    };
    std::ranges::for_each(numbers, add);
    add(checksum_of(bytes));
    return bytes;
}

std::uint64_t number_at(std::string_view bytes, std::size_t index)
{
    return boost::endian::load_little_u64(
        reinterpret_cast<unsigned char const*>(bytes.data() + index * number_bytes));
}

bool has_checksum(std::string_view bytes)
{
    std::size_t const count = bytes.size() / number_bytes - 1;
    return number_at(bytes, count) == checksum_of(bytes.substr(0, count * number_bytes));
}

constexpr char const* missing_record = "its record of its own progress is missing or damaged";

std::string find_lacking_commit(CommitId last, std::span<CommitId const> commits)
{
    for (CommitId const& commit : commits) {
        if (commit.store_id != last.store_id) {
            return "it is another store than the one that was used under this name";
        }
        if (commit.transactions > last.transactions) {
            return "it lacks writes that were acknowledged, because it is an older copy, or "
                   "because its write-ahead log was lost or damaged";
        }
    }
    return {};
}

// Returns whether most of the first rows lack their keys. A single row or page may be damaged.
bool lacks_keys(RowTables& tables)
try {
    int balance = 0;
    SqliteStatement& rows =
        tables.union_of("SELECT type, key, EXISTS (SELECT 1 FROM stored_keys k"
                        " WHERE k.type = g.type AND k.key = g.key) FROM grains AS g",
                        "ORDER BY 1, 2 LIMIT 16");
    while (rows.step()) {
        balance += rows.number(2) != 0 ? 1 : -1;
    }
    rows.reset();
    return balance < 0;
} catch (SqliteError const& error) {
    tables.reset();
    if (error.code() != SQLITE_CORRUPT) {
        throw;
    }
    return false;
}

} // namespace

std::vector<CommitId> read_acknowledged(ProcessLock const& lock_file)
{
    std::string const slots = lock_file.read(commit_slots * slot_bytes);
    std::vector<CommitId> commits;
    for (std::size_t at = 0; at + slot_bytes <= slots.size(); at += slot_bytes) {
        if (auto const slot = std::string_view(slots).substr(at, slot_bytes); has_checksum(slot)) {
            commits.push_back({number_at(slot, 0), number_at(slot, 1)});
        }
    }
    return commits;
}

// The slot is not synced. After a loss of power it may be older, which only proves less.
void write_acknowledged(ProcessLock& lock_file, std::int64_t process_number, CommitId commit)
{
    lock_file.try_write(static_cast<std::size_t>(process_number) % commit_slots * slot_bytes,
                        with_checksum({commit.store_id, commit.transactions}));
}

// The row 1 has the record, and the row 2 the writer history. Each other row has the key of the
// last write of one type.
void StoreProgress::create_table(SqliteConnection& connection)
{
    connection.run("CREATE TABLE progress (id INTEGER PRIMARY KEY, value BLOB NOT NULL,"
                   " type TEXT, checksum INTEGER, write_id INTEGER)");
    auto const store_id = static_cast<std::uint64_t>(connection.number("SELECT random()"));
    std::string const record = encode({{store_id, 0}});
    SqliteStatement(connection, "INSERT INTO progress (id, value) VALUES (1, ?)")
        .bind_blob(1, record)
        .run();
}

StoreProgress::StoreProgress(SqliteConnection& connection)
    : connection_(connection), tables_(connection),
      read_(connection, "SELECT value FROM progress WHERE id = 1"),
      write_(connection, "UPDATE OR FAIL progress SET value = ? WHERE id = 1"),
      note_(connection, "REPLACE INTO progress VALUES (?, ?, ?, ?, ?)"),
      read_history_(connection, "SELECT value FROM progress WHERE id = 2"),
      write_history_(connection, "REPLACE INTO progress (id, value) VALUES (2, ?)"),
      writer_(static_cast<std::uint64_t>(connection.number("SELECT random()")))
{}

std::optional<StoreProgress::Record> StoreProgress::decode(std::string_view bytes)
{
    if (bytes.size() != record_bytes || !has_checksum(bytes)) {
        return std::nullopt;
    }
    return Record{{number_at(bytes, 0), number_at(bytes, 1)},
                  number_at(bytes, 2),
                  number_at(bytes, 3),
                  Timestamp::from_microseconds(static_cast<std::int64_t>(number_at(bytes, 4)))};
}

std::string StoreProgress::encode(Record const& record)
{
    return with_checksum({record.commit.store_id, record.commit.transactions, record.checkpointed,
                          record.page,
                          static_cast<std::uint64_t>(record.deleted_logical_time.micros())});
}

std::optional<StoreProgress::Record> StoreProgress::read()
{
    read_.reset(); // an earlier step may have failed
    std::string const bytes = read_.step() ? read_.bytes(0) : std::string();
    read_.reset();
    std::optional<Record> const record = decode(bytes);
    note_deleted(record ? record->deleted_logical_time : Timestamp());
    return record;
}

void StoreProgress::note_deleted(Timestamp logical_time)
{
    deleted_logical_time_ = std::max(deleted_logical_time_.load(), logical_time);
}

std::string StoreProgress::read_history()
{
    read_history_.reset();
    std::string const history = read_history_.step() ? read_history_.bytes(0) : std::string();
    read_history_.reset();
    return history;
}

std::uint64_t StoreProgress::root_page()
{
    return static_cast<std::uint64_t>(
        connection_.number("SELECT rootpage FROM sqlite_master WHERE name = 'progress'"));
}

unsigned StoreProgress::data_version() const
{
    unsigned version = 0;
    sqlite3_file_control(connection_.handle(), "main", SQLITE_FCNTL_DATA_VERSION, &version);
    return version;
}

std::string StoreProgress::find_loss(std::span<CommitId const> commits)
{
    std::optional<Record> const record = read();
    return record ? find_lacking_commit(record->commit, commits) : std::string();
}

std::string StoreProgress::find_stale_part()
{
    std::optional<Record> const record = read();
    if (!record) {
        return missing_record;
    }
    // A checkpoint of another process can tear one read, but hardly two.
    if (is_file_older_than_log(*record) && is_file_older_than_log(*record)) {
        return "its file does not belong to its write-ahead log, or is damaged";
    }
    std::string const stale = find_stale_table();
    return stale.empty() && lacks_keys(tables_) ? "its table `stored_keys` was emptied or replaced"
                                                : stale;
}

// If the count has risen, another process has made the same checks before its commit.
std::string StoreProgress::find_new_loss(ProcessLock const* lock_file)
{
    bool const lacks_comparison = lock_file != nullptr && !has_compared_lock_file_;
    if (data_version() == known_data_version_ && !lacks_comparison) {
        return {};
    }
    std::vector<CommitId> commits;
    try {
        commits = lock_file != nullptr ? read_acknowledged(*lock_file) : commits;
    } catch (std::system_error const& error) {
        throw SqliteError(SQLITE_IOERR, "cannot read the lock file", error.code().value());
    }
    commits.push_back(known_);
    std::optional<Record> const record = read();
    std::string loss = record ? find_lacking_commit(record->commit, commits) : missing_record;
    if (loss.empty() && count_reached_by(writer_, read_history()) < written_) {
        loss = "it lacks writes that it had confirmed";
    }
    if (loss.empty()) {
        CommitId const before = std::exchange(known_, record->commit);
        loss = before.transactions == known_.transactions ? find_stale_table() : "";
        known_data_version_ = data_version();
        has_compared_lock_file_ = lock_file != nullptr;
    }
    return loss;
}

// SQLite applies a log to any file, so this reads the record from the file itself. It uses
// SQLite's descriptor, because closing another one would release SQLite's locks.
bool StoreProgress::is_file_older_than_log(Record const& record)
{
    constexpr char interior_page = 5; // the record is then in some other page
    if (record.checkpointed == 0 || record.page != root_page()) { // VACUUM moves tables
        return false;
    }
    std::int64_t const size = connection_.number("PRAGMA page_size");
    std::string page(static_cast<std::size_t>(size), '\0');
    sqlite3_file* file = nullptr;
    sqlite3_file_control(connection_.handle(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
    int const code = file->pMethods->xRead(file, page.data(), static_cast<int>(size),
                                           static_cast<std::int64_t>(record.page - 1) * size);
    if (code != SQLITE_OK && code != SQLITE_IOERR_SHORT_READ) {
        throw SqliteError(SQLITE_IOERR, "its file cannot be read");
    }
    std::string const store_id = encode(record).substr(0, number_bytes);
    for (auto at = page.find(store_id); at != page.npos; at = page.find(store_id, at + 1)) {
        std::optional<Record> const found = decode(std::string_view(page).substr(at, record_bytes));
        if (found && found->commit.transactions >= record.checkpointed) {
            return false;
        }
    }
    return page[0] != interior_page;
}

std::string StoreProgress::find_stale_table()
{
    tables_.refresh();
    SqliteStatement last(
        connection_, "SELECT type, value, checksum, write_id FROM progress WHERE id NOT IN (1, 2)");
    while (last.step()) {
        if (!has_write({last.bytes(0), last.bytes(1)}, last.number(2), last.number(3))) {
            return fmt::format("it lacks the last write of {}, because rows were deleted or "
                               "replaced by older ones",
                               last.bytes(0));
        }
    }
    return {};
}

// Damage to this one row or to its page must fail only the requests that need it. The scan finds
// the row if its key or the index is damaged.
bool StoreProgress::has_write(StoreKey const& key, std::int64_t checksum, std::int64_t write_id)
try {
    constexpr char const* sql = R"(
        SELECT 1 FROM grains WHERE type = ?1 AND key = ?2 AND ?3 IN (checksum, last_edit)
        UNION ALL SELECT 1 FROM grains NOT INDEXED WHERE ?4 IN (write_id, last_edit))";
    bool const has_no_rows = checksum == 0 && write_id == 0; // the purge has deleted the last one
    SqliteStatement& find =
        tables_.statement(key.type, has_no_rows ? "SELECT 1 FROM grains WHERE type = ?1" : sql);
    find.bind(1, std::string_view(key.type));
    if (!has_no_rows) {
        find.bind_blob(2, key.key).bind(3, checksum).bind(4, write_id);
    }
    bool const is_found = find.step();
    find.reset();
    return is_found != has_no_rows;
} catch (SqliteError const& error) {
    tables_.reset();
    if (error.code() != SQLITE_CORRUPT) {
        throw;
    }
    return true;
}

void StoreProgress::note_row(StoreKey const& key, std::uint64_t checksum, std::uint64_t write_id)
{
    note_.bind(1, checksum_of(key.type)).bind_blob(2, key.key);
    note_.bind(3, std::string_view(key.type)).bind(4, checksum).bind(5, write_id).run();
}

void StoreProgress::note_last_write(StoreWrite const& write)
{
    note_row(write.key, stored_checksum(write), write.write_id);
}

// A deleted row can prove nothing, so any remaining row gets a random number that no copy has. If
// that row is damaged, SQLite fails the transaction, and the next one leaves the type without
// proof.
void StoreProgress::note_last_edit(std::string_view type)
try {
    if (damaged_types_.contains(type)) {
        SqliteStatement(connection_, "DELETE FROM progress WHERE id = ?")
            .bind(1, checksum_of(type))
            .run();
        return;
    }
    tables_.refresh();
    SqliteStatement& any =
        tables_.statement(type, "SELECT key, random() FROM grains WHERE type = ? LIMIT 1");
    bool const has_rows = any.bind(1, type).step();
    StoreKey const key{std::string(type), has_rows ? any.bytes(0) : std::string()};
    auto const number = static_cast<std::uint64_t>(has_rows ? any.number(1) : 0);
    any.reset();
    if (has_rows) {
        SqliteStatement& set = tables_.statement(
            type, "UPDATE grains SET last_edit = ?3 WHERE type = ?1 AND key = ?2");
        set.bind(1, type).bind_blob(2, key.key).bind(3, number).run();
    }
    note_row(key, number, number);
} catch (SqliteError const& error) {
    tables_.reset();
    if (error.code() == SQLITE_CORRUPT) {
        damaged_types_.emplace(type);
    }
    throw;
}

// SQLite syncs the file after a checkpoint that has copied the whole log.
void StoreProgress::advance()
{
    std::optional<Record> record = read();
    if (!record) {
        throw SqliteError(SQLITE_CORRUPT, missing_record);
    }
    bool const has_file = *sqlite3_db_filename(connection_.handle(), "main") != '\0';
    std::optional<LogIndex> const index = has_file ? LogIndex::of(connection_) : std::nullopt;
    if (index && index->copied_frames == index->frames) {
        record->checkpointed = record->commit.transactions;
        record->page = root_page();
    }
    if (written_ == 0 || written_ != record->commit.transactions) {
        std::string const history =
            with_new_writer(read_history(), record->commit.transactions, writer_);
        write_history_.bind_blob(1, history).run();
    }
    ++record->commit.transactions;
    record->deleted_logical_time = deleted_logical_time_;
    std::string const bytes = encode(*record);
    write_.bind_blob(1, bytes).run();
    pending_ = record->commit;
}

CommitId StoreProgress::confirm()
{
    known_data_version_ = data_version();
    written_ = pending_.transactions;
    return known_ = pending_;
}

} // namespace janus::detail
