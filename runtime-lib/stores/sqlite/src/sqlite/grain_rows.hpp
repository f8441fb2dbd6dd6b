#pragma once
// GrainRows runs the store's operations on single grains, inside the caller's transaction.
//
// A grain that has been stored has a row in one of the `RowTables`, which names its owner. An
// active grain that was never stored has an entry in the small table `claims` instead, so that
// activating it does not modify a large table. The bytes of a state are either in its row or in the
// table `pieces`. Large states and appended changes go there, because SQLite rewrites a whole row
// whenever one column changes.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "sqlite/row_tables.hpp"
#include "sqlite/store_file.hpp"

namespace janus::detail {

class GrainRows {
public:
    GrainRows(StoreFile& file, RowTables& tables);

    StoreRow read(StoreKey const& key);
    StoreRow locate(StoreKey const& key);
    LoadResult claim(StoreClaim const& claim);
    ListResult list(StoreKey const& from, std::uint64_t limit);
    ListResult due(std::int64_t from, std::int64_t until, std::uint64_t limit);
    // Reads the row and makes this process the owner, unless another living process owns it.
    LoadResult load(StoreKey const& key);
    CommitResult write(StoreWrite const& write);
    // Returns false if this process had no claim.
    bool release(StoreKey const& key);
    // Resets all statements. After an error, the transaction cannot end until this is called.
    void reset() noexcept;

private:
    std::uint64_t own_number() const { return static_cast<std::uint64_t>(file_.own_number()); }
    // Returns the statement for the table of the key's type, with the key as its first parameters.
    SqliteStatement& for_row(StoreKey const& key, char const* sql);
    StoreRow read_without_pieces(StoreKey const& key);
    StoreRow with_pieces(StoreKey const& key, StoreRow row);
    LoadResult take_over(StoreClaim const& claim, StoreRow row);
    // Returns true if the statement has changed a row.
    bool write_row(SqliteStatement& statement, StoreWrite const& write, bool is_piece);
    // Updates a row whose next reminder stays, and whose bytes stay in the row or in pieces.
    // Returns false if the general path is needed.
    bool try_fast_write(StoreWrite const& write, bool is_piece);
    bool try_extend_last_piece(StoreWrite const& write);
    std::int64_t& cached_row_id(StoreKey const& key);
    // Returns the owner and the epoch of a grain that was never stored, or zeros without a claim.
    StoreRow read_claim(StoreKey const& key);
    // Returns true if the statement has changed a row.
    bool run(SqliteStatement& statement);

    StoreFile& file_;
    RowTables& tables_;
    // Caches row ids by the hash of the key, to save the index lookup. An entry may be wrong.
    std::vector<std::int64_t> row_ids_;
    SqliteStatement extend_piece_;
    SqliteStatement claimant_;
    SqliteStatement claim_;
    SqliteStatement release_;
    SqliteStatement pieces_;
    SqliteStatement add_piece_;
    SqliteStatement drop_pieces_;
};

} // namespace janus::detail
