#pragma once
// The store engines that this program is linked with; see docs/internals/store-engines.md.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/store.hpp>

namespace janus::detail {

class SqlDialect;

/// Says where an engine keeps its rows.
enum class StoreKind : std::uint8_t {
    memory, ///< In this process.
    file,   ///< In a file on this machine.
    remote  ///< In a server, which nodes on other machines can reach too.
};

using RowVisitor = std::function<void(StoreKey const&, StoreRow)>;

/// Describes a damaged row, or another damaged part of a store.
struct StoreDamage {
    std::string text;
    std::optional<StoreKey> key = {}; ///< The row, if the damage concerns one.
};

inline constexpr char const* false_erasure_text = "its row looks erased, but is damaged";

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
    /// Finds the damage that listing and reading all rows would not reveal, such as a row that an
    /// index hides. It changes nothing. Throws StoreError. It needs `export_rows`, and may be null.
    std::vector<StoreDamage> (*find_damage)(std::string const& address) = nullptr;
    /// Works like `open`, but accepts a store whose restore is unfinished. A store that it creates
    /// has the mark `restore_of_any_dump` from its first moment. It may be null.
    std::unique_ptr<Store> (*open_for_restore)(std::string const& address) = nullptr;
};

/// Registers an engine, whose name and schemes must be new. Call it before `main` begins.
void add_store_engine(StoreEngine engine);

/// Returns the engines, beginning with `memory`, which is always present.
std::span<StoreEngine const> store_engines();

} // namespace janus::detail
