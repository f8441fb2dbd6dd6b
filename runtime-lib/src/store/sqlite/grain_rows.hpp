#pragma once
// GrainRows: what the store does with one grain, within the transaction of its caller. A grain that
// was stored has a row, which names its owner; one that was not has a claim while it is awake.
// Claims have a small table of their own: a lookup leaves the large one as it is. The bytes of a
// state are either in its row or in its pieces: SQLite writes a row anew whenever a column
// changes, so a large value and what is appended to it lie apart.

#include <cstdint>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "store/sqlite/store_file.hpp"

namespace janus::detail {

class GrainRows {
public:
    explicit GrainRows(StoreFile& file);

    StoreRow read(StoreKey const& key);
    StoreRow locate(StoreKey const& key);
    LoadResult claim(StoreClaim const& claim);
    ListResult list(StoreKey const& from, std::uint64_t limit);
    ListResult due(std::int64_t from, std::int64_t until, std::uint64_t limit);
    // Reads the row and makes this process the owner, unless another one is and lives.
    LoadResult load(StoreKey const& key);
    CommitResult write(StoreWrite const& write);
    // False if this process had no claim.
    bool release(StoreKey const& key);
    // After an error, before the transaction can end.
    void reset() noexcept;

private:
    std::uint64_t own_number() const { return static_cast<std::uint64_t>(file_.own_number()); }
    StoreRow read_without_pieces(StoreKey const& key);
    StoreRow with_pieces(StoreKey const& key, StoreRow row);
    LoadResult take_over(StoreClaim const& claim, StoreRow row);
    // True if it changed a row.
    bool write_row(SqliteStatement& statement, StoreWrite const& write, bool is_piece);
    // The usual write touches neither the index of reminders nor the pieces. False if it is none.
    bool try_fast_write(StoreWrite const& write);
    std::int64_t& cached_row_id(StoreKey const& key);
    // 0: nobody.
    std::int64_t claimant(StoreKey const& key);
    // True if it changed a row.
    bool run(SqliteStatement& statement);

    StoreFile& file_;
    std::string const row_id_; // its expression
    // By the hash of the key. They are hints, which spare the search in the index.
    std::vector<std::int64_t> row_ids_;
    SqliteStatement find_;
    SqliteStatement select_;
    SqliteStatement take_over_;
    SqliteStatement insert_;
    SqliteStatement update_;
    SqliteStatement update_plain_; // of a row without pieces whose next reminder stays
    SqliteStatement copy_to_piece_;
    SqliteStatement empty_row_;
    SqliteStatement claimant_;
    SqliteStatement claim_;
    SqliteStatement release_;
    SqliteStatement pieces_;
    SqliteStatement add_piece_;
    SqliteStatement drop_pieces_;
    SqliteStatement list_;
    SqliteStatement due_;
};

} // namespace janus::detail
