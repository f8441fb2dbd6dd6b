#pragma once
// The store engines of this program: how `--store` chooses and opens one, and the conventions that
// all of them follow. See docs/internals/store-engines.md.

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <janus/seams.hpp>
#include <janus/store.hpp>
#include <janus/values/time_values.hpp>

#include "seams/real_world.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

class SqlDialect;

/// Says where an engine keeps its rows.
enum class StoreKind : std::uint8_t {
    memory, ///< In this process.
    file,   ///< In a file on this machine.
    remote  ///< In a server, which nodes on other machines can reach too.
};

/// Receives the rows of `StoreEngine::export_rows`.
using RowVisitor = std::function<void(StoreKey const&, StoreRow)>;

/// The arguments of `StoreEngine::export_in_order`.
struct OrderedExport {
    RowVisitor visit;
    /// Receives an entry of the last row, with the checksum that the store has for it.
    std::function<void(std::uint32_t table, std::string_view key, std::string_view value,
                       std::int32_t checksum)>
        visit_entry;
    bool wants_columns = false;
    bool needs_order_of_rows = true;
};

/// Says whether `StoreEngine::find_damage` must also prove that a lookup finds each row.
enum class DamageCheck : std::uint8_t { for_export, for_lookups };

/// Describes a damaged row, or another damaged part of a store.
struct StoreDamage {
    std::string text;
    std::optional<StoreKey> key = {}; ///< The row, if the damage concerns one.
};

/// The `StoreDamage::text` for entries that neither a grain nor the purge can find.
inline constexpr char const* lost_table_text =
    "janus_entries has entries of a table that janus_tables has lost";

/// Describes an engine. Its strings must be literals, and any thread may call its functions.
struct StoreEngine {
    /// The name of its component, which is also the argument of `janusc schema sql`.
    std::string_view name;
    /// The schemes of its URLs, without `://`.
    std::vector<std::string_view> schemes = {};
    /// True if it also takes plain paths and provides the default store.
    bool takes_paths = false;
    StoreKind kind = StoreKind::remote;
    /// The form of an address, for the hint after an invalid one.
    std::string_view usage;
    /// Opens a store, which in turn opens its table of members. An engine of the kind `file`
    /// receives a path, and any other the whole address. Throws StoreError.
    std::unique_ptr<Store> (*open)(std::string const& address) = nullptr;
    /// Removes the passwords from a URL. Throws StoreError, which must not quote the URL, if their
    /// extent is unclear. A remote engine must have this function.
    std::string (*without_passwords)(std::string const& url) = nullptr;
    /// Returns its SQL for views. It is null if the engine has no SQL.
    SqlDialect const& (*dialect)() = nullptr;
    /// Visits every row that was ever written, as of one moment, and changes nothing in the store.
    /// The rows lack their owner, epoch, write id and columns. It may be null.
    /// Throws StoreError. If the store is damaged, it first visits the rows that it can reach, and
    /// may visit some of them twice.
    void (*export_rows)(std::string const& address, RowVisitor const& visit) = nullptr;
    /// Works like `open` for a caller that only reads, but does not create the store.
    /// If it is null, such a caller uses `open`.
    std::unique_ptr<Store> (*open_for_reading)(std::string const& address) = nullptr;
    /// Finds the damage that `export_in_order` would miss or fail on, such as a row that an index
    /// hides. It changes nothing. Throws StoreError. It needs `export_rows`, and may be null.
    std::vector<StoreDamage> (*find_damage)(std::string const& address,
                                            DamageCheck check) = nullptr;
    /// Works like `open`, but accepts a store whose restore is unfinished. A store that it creates
    /// has the mark `restore_of_any_dump` from its first moment. It may be null.
    std::unique_ptr<Store> (*open_for_restore)(std::string const& address) = nullptr;
    /// Works like `export_rows`, but trusts the indexes. The rows of each shard come in the order
    /// of their keys, and each is followed by its entries, ordered by table and key. It holds
    /// one large value in memory at most. It may be null.
    void (*export_in_order)(std::string const& address, OrderedExport const& wanted) = nullptr;
};

/// Registers an engine, whose name and schemes must be new. Call it before `main` begins.
void add_store_engine(StoreEngine engine);

/// Returns the engines, beginning with `memory`, which is always present.
std::span<StoreEngine const> store_engines();

// -- the value of `--store`; any thread may call these functions

/// An engine, and where it finds the store.
struct StoreAddress {
    StoreEngine const& engine;
    std::string location; ///< The argument for `engine.open`, or empty for the default file.
};

/// Finds the engine for `address`. The empty string names the default file. Throws StoreError,
/// which does not quote `address`, if the engine is not linked, or if the address looks like a
/// misspelt URL or a connection string. Such an address must not become the name of a new, empty
/// file.
StoreAddress parse_store_address(std::string_view address,
                                 std::span<StoreEngine const> engines = store_engines());

/// Works like `parse_store_address`, but also finds the default file of `program`, and creates its
/// folder.
StoreAddress resolve_store_address(std::string const& address, std::string const& program);

/// Returns whether nodes on other machines can use the store. A URL without an engine counts as
/// remote, because the seam `Stores` may open it.
bool is_remote_store(std::string_view address);

/// Returns `address` without its passwords, so that the result still names the same store. Returns
/// nothing if `address` is invalid and may contain a password, whose extent is then unknown.
std::optional<std::string> store_without_passwords(std::string const& address);

// -- what all engines share

/// Waits until the entries of a folder are on the disk, and returns the error if there is one. A
/// synced file survives a loss of power only if the folders that lead to it are synced too.
std::error_code sync_folder(std::filesystem::path const& folder);
/// Creates a folder and its missing parents for this user alone, and syncs the entry of each.
std::error_code create_synced_folders(std::filesystem::path const& folder);

/// The number of the format in which all engines store their tables and rows. Raise it for a change
/// that an older reader must not ignore; see docs/reference/compatibility.md.
inline constexpr std::int64_t store_format = 8;
/// The format of a new store, and of any that may have entries of tables or edits in its change
/// logs; see `StoreTables::allow_tables`. It differs only in its number.
inline constexpr std::int64_t store_format_with_entries = 9;
/// The earliest format that the engines can read. They migrate it before they write.
inline constexpr std::int64_t oldest_store_format = 7;

/// Throws StoreError unless `found` is one of these formats or is between them. Call it before
/// anything is written to the store. `name` is its address without passwords.
void require_store_format(std::string_view name, std::int64_t found);
/// Returns the error for a store that must be migrated from the format `from`, but is in use.
std::string older_process_text(std::string_view name, std::int64_t from);
/// Returns the line for the log about a store that was migrated from the format `from`.
std::string migrated_store_text(std::int64_t from);

/// Returns the name of the table in which a database keeps the rows of one grain type (decision
/// 230), such as `grains_bank_account_1a2b3c4d`. The name needs no quotes in SQL. Stores depend on
/// the result, so the function must never change.
std::string table_name_of(std::string_view type);

/// Returns the time on the real monotonic clock, because no database store runs in a simulation.
inline Duration time_since_boot()
{
    return nanoseconds(RealClock().boot_nanoseconds());
}

/// Returns whether a blind claim takes the row, provided that no process counts as alive.
inline bool is_vacant(StoreRow const& row, FormerOwners const& former)
{
    return row.owner == 0 || std::ranges::count(former.gone, row.owner) != 0 ||
           std::ranges::count(former.if_dead, row.owner) != 0;
}

/// Frees the state of a row, which has `size` bytes in all; see `StoreRow::omitted_bytes`.
inline void omit_state(StoreRow& row, std::size_t size)
{
    row.omitted_bytes = size;
    std::exchange(row.bytes, {}); // an assignment would keep the buffers
    std::exchange(row.columns, {});
}

/// Returns the writes that form a group with `write`, which are none for a plain write.
inline std::span<GuestWrite const> guests_of(StoreWrite const& write)
{
    return write.guests ? std::span<GuestWrite const>(*write.guests)
                        : std::span<GuestWrite const>();
}

/// Returns the result of a write that the unique index with this name has refused.
CommitResult refused_as_duplicate(std::string_view store, std::string_view index);
/// Returns the result of a group of writes in a store that has several databases.
CommitResult refused_as_group(std::string_view store);

// -- restores; see docs/internals/restores.md

/// Records that `janusc state restore` has begun and not finished, because a program would take the
/// grains that are still missing for new ones. The mark is one of the two constants below, or else
/// identifies the dump that is being restored.
using RestoreMark = std::uint64_t;

/// Marks a store in which no restore is unfinished.
inline constexpr RestoreMark no_restore = 0;
/// Marks a store that a restore has created, and to which it has not written any row yet.
inline constexpr RestoreMark restore_of_any_dump = 1;

/// Reads and changes the mark of a store, and adds rows in bulk. The methods block, and throw
/// StoreError.
class RestoreMarking {
public:
    virtual RestoreMark read_restore_mark() = 0;
    /// Replaces the mark durably, if it is `expected`, and returns the mark that the store has
    /// afterwards. Every claim that begins later sees the change.
    virtual RestoreMark replace_restore_mark(RestoreMark expected, RestoreMark wanted) = 0;
    /// Creates rows of one type that this process then owns, with their entries, in one
    /// transaction. Each write must be the first of its row, with the epoch 1. Returns false if a
    /// row is present or claimed, or after any failure. The caller must then read, claim and write
    /// the rows one by one.
    virtual bool try_insert(std::vector<StoreWrite> /* writes */) { return false; }

protected:
    ~RestoreMarking() = default;
};

/// Throws StoreError unless the mark is `no_restore`.
void require_finished_restore(std::string_view store, RestoreMark mark);
/// Returns the line for the log of a program that was running when the restore began.
std::string unfinished_restore_line(std::string_view store);

/// Logs that the store has been replaced or set back, and ends the process with the code 1. There
/// is no orderly shutdown, because the grains, their posts and their hooks would carry a later
/// instant into the store.
[[noreturn]] void exit_for_replaced_store(Log& log, std::string_view store,
                                          std::string_view reason);

} // namespace janus::detail
