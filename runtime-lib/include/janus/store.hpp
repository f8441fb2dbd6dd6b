#pragma once
// Store: where grains keep their state between activations. A row is written only by its owner, on
// the state the owner last saw (`etag`), never by an owner that was replaced (`epoch`); the store
// itself checks both. Calls return at once; `done` runs on a thread of the store's choice, or
// inside the call, exactly once. Any thread may call.

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace janus {

namespace detail {
class MemberTable;
} // namespace detail

// From this many bytes on, a row is likely to be appended to.
inline constexpr std::size_t large_value = 1'024;

struct StoreKey {
    std::string type; // stored type name
    std::string key;  // encoded key tuple

    friend auto operator<=>(StoreKey const&, StoreKey const&) = default;
};

struct StoreRow {
    // False for a grain that was never stored, or was erased; `etag` then still counts.
    bool has_state = false;
    std::string bytes;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    std::uint64_t write_id = 0;
    std::int64_t stored_at = 0; // milliseconds since 1970
    std::uint32_t revision = 0;
    std::uint64_t checksum = 0;     // as its last write gave it
    std::int64_t next_reminder = 0; // likewise
    std::uint64_t owner = 0;        // 0: nobody
};

enum class StoreStatus : std::uint8_t {
    done,
    conflict,    // somebody else wrote or owns the row
    unknown,     // it may have been written; load and compare `write_id`
    unavailable, // certainly not written
    elsewhere    // the row's owner is another process, and alive
};

// Why the store itself failed a request.
struct StoreFailure {
    std::string text;             // the cause and the remedy, for the log; empty if it did not
    bool is_row_specific = false; // requests for other rows may well succeed
};

struct LoadResult {
    StoreStatus status = StoreStatus::unavailable;
    StoreRow row;
    std::int64_t owner_process = 0; // with `elsewhere`
    StoreFailure failure = {};
};

struct StoreWrite {
    StoreKey key;
    std::uint64_t expect_etag = 0;
    std::uint64_t epoch = 0;
    std::uint64_t write_id = 0; // random; tells the writer its own write
    std::int64_t stored_at = 0;
    std::uint32_t revision = 1;
    std::int64_t next_reminder = 0; // milliseconds since 1970; 0 is none
    bool erase = false;
    bool appends = false;       // to the bytes of a row that has state; it costs only what it adds
    std::uint64_t checksum = 0; // of all bytes of the row afterwards; 0 is none
    std::string bytes = {};
    // After a failover: whoever owns the row, if its etag is no higher than expected, and its
    // epoch, unless it was never written, no higher than this one. Only where the engine has
    // timelines.
    bool restores = false;
};

struct CommitResult {
    StoreStatus status = StoreStatus::unavailable;
    std::uint64_t etag = 0; // of the row, if ok
    StoreFailure failure = {};
};

// The row as `read` has shown it.
struct StoreClaim {
    StoreKey key;
    std::uint64_t from = 0; // its owner
    std::uint64_t epoch = 0;
    std::uint64_t to = 0;            // the next one, if that is not this process
    bool only_if_owner_dead = false; // `elsewhere` if the store knows that `from` still runs
};

struct ListResult {
    StoreStatus status = StoreStatus::unavailable;
    std::vector<StoreKey> keys = {};
    StoreFailure failure = {};
    std::int64_t last_due = 0; // of `due`: the reminder of the last key
};

// The user of a store: a program, and the stored names of its grain types.
struct StoreUser {
    std::string program;
    std::vector<std::string> types;
};

struct StoredType {
    std::string name;
    std::vector<std::string> keys; // a few of those that have state
    bool is_known_to_other_programs =
        false; // they use the store in turns with this one, and know the type
};

// Why a store cannot be opened: one line that names the path, and one with the remedy.
class StoreError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

class Store {
public:
    using Loaded = std::function<void(LoadResult)>;
    using Listed = std::function<void(ListResult)>;
    using Committed = std::function<void(CommitResult)>;

    Store() = default;
    Store(Store const&) = delete;
    Store& operator=(Store const&) = delete;
    // Finishes what was asked for; all `done` have run afterwards.
    virtual ~Store() = default;

    // Changes nothing, whoever owns the row.
    virtual void read(StoreKey key, Loaded done) = 0;
    // The same, but the bytes of another owner's row may be left out.
    virtual void locate(StoreKey key, Loaded done) = 0;
    // Takes the row over, from a living owner too, unless owner or epoch have changed (`conflict`).
    // Nothing that the former owner writes lands afterwards.
    virtual void claim(StoreClaim claim, Loaded done) = 0;
    // The first rows with state from this key on, in the order of types and keys as bytes.
    virtual void list(StoreKey from, std::size_t limit, Listed done) = 0;
    // The first rows whose next reminder lies in `from` to `until`, the earliest first.
    virtual void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) = 0;
    // `read` and `claim` in one step, where the store knows who lives. Makes this process the
    // owner, also where nothing was stored yet. A row that exists and belonged to a process that
    // has ended gets a higher epoch.
    virtual void load(StoreKey key, Loaded done) = 0;
    // Of a row that was loaded. What is asked for one key happens in that order.
    virtual void commit(StoreWrite write, Committed done) = 0;
    // Others may have it from now on, if nothing was ever stored there. Nobody is told.
    virtual void release(StoreKey key) = 0;
    // The types that have stored state: some look-ups for each, however many rows there are. Waits.
    virtual std::vector<StoredType> types(StoreUser const& user) = 0;
    virtual bool is_shared() const = 0;

    // The number by which rows name this process, and a cluster this node.
    virtual std::uint64_t owner() const = 0;
    // From now on it has another number, and the former one counts as ended.
    virtual void renew_owner() = 0;
    // Calls fail while the server is on another timeline, see TableResult.
    virtual void stay_on(std::uint64_t /* timeline */) {}
    // With a connection of its own, which no commit holds up. Throws StoreError.
    virtual std::unique_ptr<detail::MemberTable> open_members() = 0;
};

// Not durable; for tests and programs that need nothing kept.
std::unique_ptr<Store> open_memory_store();
// Opens or creates an SQLite file. Throws StoreError, and then has changed nothing.
std::unique_ptr<Store> open_sqlite_store(std::string const& path);
// Connects to a PostgreSQL server, and makes the tables if they are missing. Throws StoreError.
std::unique_ptr<Store> open_postgresql_store(std::string const& url);
// "memory", `postgresql://…`, a path, or empty for `$XDG_STATE_HOME/janus/<program>/store.db`.
std::unique_ptr<Store> open_store(std::string const& where, std::string const& program);

} // namespace janus
