#pragma once
// The rows of grains in an SQLite store: their tables, and the statements that read, write and
// purge them. Everything here throws SqliteError.
//
// A grain type that exposes fields has a table of its own, because SQLite opens all indexes of a
// table to insert a row or to change its indexed fields. The other types share the table `grains`.
// `janus_types` lists the types that have moved (decision 230).

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/store.hpp>

#include "sqlite/sqlite_connection.hpp"
#include "sqlite/store_file.hpp"
#include "store/purging.hpp"

namespace janus::detail {

/// Returns a statement that creates an empty table of rows, unless it exists.
std::string create_row_table_sql(std::string_view table);
/// Creates `grains` and `janus_types`, inside the caller's transaction.
void create_shared_table(SqliteConnection& connection);
/// Returns whether the type's rows have moved out of `grains`.
bool has_own_table(SqliteConnection& connection, std::string_view type);
/// Returns whether `grains` has more than `count` rows of the type.
bool has_more_shared_rows(SqliteConnection& connection, std::string_view type, std::int64_t count);
/// Moves the type's rows into a table of its own in one transaction, unless another connection has
/// done so. After an error, the caller must roll back.
void move_to_own_table(SqliteConnection& connection, std::string_view type);

/// Prepares the statements of one connection for the tables that have the rows. A statement is
/// written for `grains`, and identified by the address of its text, which must therefore be static.
class RowTables {
public:
    explicit RowTables(SqliteConnection& connection);

    /// Finds out which types have moved. Call it in each transaction before the next two methods.
    /// It invalidates the statements that they have returned.
    void refresh();
    /// Returns whether `refresh` has ever succeeded.
    bool is_known() const { return schema_version_ >= 0; }
    /// Returns the statement for the table that has the rows of `type`.
    SqliteStatement& statement(std::string_view type, char const* sql);
    /// Returns the UNION ALL of `select` for all tables, followed by `ending`. With ORDER BY in
    /// `ending`, SQLite merges the parts and reads only as much of each as it needs.
    SqliteStatement& union_of(char const* select, std::string_view ending = {});
    /// Resets all statements. After an error, the transaction cannot end until this is called.
    void reset() noexcept;

private:
    using Statements = std::map<char const*, SqliteStatement>;
    struct Table {
        std::string name;
        Statements statements = {};
    };

    SqliteConnection& connection_;
    SqliteStatement read_schema_version_;
    std::int64_t schema_version_ = -1; // as of the last refresh
    Table shared_{"grains"};
    std::map<std::string, Table, std::less<>> own_;      // by name
    std::map<std::string, Table*, std::less<>> by_type_; // is filled on demand
    Statements unions_;
};

/// GrainRows runs the store's operations on single grains, inside the caller's transaction.
///
/// A grain that has been stored has a row in one of the `RowTables`, which names its owner. An
/// active grain that was never stored has an entry in the small table `claims` instead, so that
/// activating it does not modify a large table. The bytes of a state are either in its row or in
/// the table `pieces`. Large states and appended changes go there, because SQLite rewrites a whole
/// row whenever one column changes.
class GrainRows {
public:
    /// This leaves a margin below the limit of SQLite, which is 1 GB for a row.
    static constexpr std::size_t max_piece_bytes = std::size_t{512} << 20;

    GrainRows(StoreFile& file, RowTables& tables);

    /// These five implement the requests of `Store` with the same names. `locate` reads the pieces
    /// of a state only if this process owns it.
    StoreRow read(StoreKey const& key, std::size_t max_bytes);
    StoreRow locate(StoreKey const& key, std::size_t max_bytes);
    LoadResult claim(StoreClaim const& claim);
    ListResult list(StoreKey const& from, std::uint64_t limit);
    ListResult due(std::int64_t from, std::int64_t until, std::uint64_t limit);
    /// Reads the row and makes this process the owner, unless another living process owns it.
    LoadResult load(StoreKey const& key, std::size_t max_bytes);
    /// Works like `load`, but writes nothing; see `LoadResult::is_unclaimed`.
    LoadResult load_unclaimed(StoreKey const& key, std::size_t max_bytes);
    /// Writes the row if it has this owner and the expected etag and epoch, and otherwise reports a
    /// conflict. It ignores the guests of the write.
    CommitResult write(StoreWrite const& write, std::uint64_t owner);
    /// Removes this process's entry in `claims`, if there is one.
    void release(StoreKey const& key);
    /// Resets all statements. After an error, the transaction cannot end until this is called.
    void reset() noexcept;

private:
    std::uint64_t own_number() const { return static_cast<std::uint64_t>(file_.own_number()); }
    // Returns the statement for the table of the key's type, with the key as its first parameters.
    SqliteStatement& for_row(StoreKey const& key, char const* sql);
    StoreRow read_without_pieces(StoreKey const& key);
    StoreRow with_pieces(StoreKey const& key, StoreRow row, std::size_t max_bytes);
    LoadResult take_over(StoreClaim const& claim, StoreRow row);
    void claim_if_unclaimed(StoreWrite const& write, std::uint64_t owner);
    // Returns true if the statement has changed a row.
    bool write_row(SqliteStatement& statement, StoreWrite const& write, std::uint64_t owner,
                   bool is_piece);
    // Updates a row whose next reminder stays, and whose bytes stay in the row or in pieces.
    // Returns false if the general path is needed.
    bool try_fast_write(StoreWrite const& write, std::uint64_t owner, bool is_piece);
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
    SqliteStatement end_claim_;
    SqliteStatement pieces_;
    SqliteStatement add_piece_;
    SqliteStatement drop_pieces_;
    bool has_loaded_unclaimed_ = false;
};

/// RowPurging runs the requests of StorePurging, inside the caller's transaction.
class RowPurging {
public:
    RowPurging(StoreFile& file, RowTables& tables);

    /// Returns a page of the rows and claims that are due for the purge.
    std::vector<PurgeCandidate> list(CandidateQuery const& query);
    /// Applies an edit, or reports a conflict if the row has changed or must be left to its owner.
    CommitResult edit(RowEdit const& change);
    /// Applies the `purge_at` of a write that has succeeded.
    void schedule(StoreWrite const& write);

private:
    SqliteStatement& statement_for(RowEdit const& change);

    StoreFile& file_;
    RowTables& tables_;
    SqliteStatement remove_claim_;
    SqliteStatement drop_pieces_;
    SqliteStatement record_deletion_;
};

} // namespace janus::detail
