#pragma once
// Reads the rows of grains without activating them, for `exists`, listings and queries. Any thread
// may use it.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/error.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>

#include "activation/grain_host.hpp"
#include "task/polled_task.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// LimitedReads reads the store for a caller that holds no permit of a StoreGate, and that may stop
/// waiting. While too many such reads are open, further ones fail at once with a transient failure.
/// The methods work like those of `Store`.
class LimitedReads {
public:
    /// Throws StoreError if the host's store cannot be opened.
    explicit LimitedReads(GrainHost& host);

    void read(StoreRead request, Store::Loaded done) const;
    void locate(StoreRead request, Store::Loaded done) const;
    void list(StoreKey from, std::size_t limit, Store::Listed done) const;
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Store::Listed done) const;
    /// Returns the `max_bytes` for each of so many rows that are read together.
    std::size_t max_row_bytes(std::size_t rows) const;

private:
    StoreGates& gates_;
    Store& store_;
};

/// PageReader reads many rows together, and yields them in order. The rows that would not fit into
/// memory together are read when their turn comes. Only the actor that has made it may use it.
class PageReader {
public:
    PageReader(LimitedReads store, std::vector<StoreKey> keys);

    /// Yields the next row, or a transient failure at the deadline.
    Task<LoadResult> next(Deadline deadline, WaitsFor wait);

private:
    LimitedReads store_;
    std::vector<StoreKey> keys_;
    std::vector<Completion<LoadResult>> reads_;
    std::size_t position_ = 0;
};

/// Reads a row whose `size` bytes an earlier request has omitted, for background work that can be
/// repeated later. Yields a transient failure while too many such bytes are being read. `notify` is
/// as for a Completion.
PolledTask<LoadResult> reread_large_row(GrainHost& host, StoreKey key, std::size_t size,
                                        std::function<void()> notify);

// -- Whether a grain exists

/// Says whether a grain exists. The values are sent between a node and its clients.
enum class GrainPresence : std::uint8_t {
    unknown, ///< The store or the nodes cannot be reached.
    absent,  ///< The grain would be activated in its initial state.
    possible ///< The grain is in memory or has a row, which may be empty or damaged.
};

/// Receives the result. It is called once on any thread, unless the node stops first.
using PresenceFound = std::function<void(GrainPresence)>;

/// Asks a node on behalf of a client, which has no store. Only a client has it in a slot.
class RemotePresence {
public:
    /// Works like the free function `find_presence`, through a node.
    virtual void find_presence(GrainType const& type, std::string key, PresenceFound done) = 0;

protected:
    ~RemotePresence() = default;
};

/// Returns true if this process keeps more of the grain than its name.
bool is_grain_in_memory(GrainHost& host, GrainType const& type, std::string_view key);
/// Finds out whether a grain exists, without remembering its name or claiming its row.
void find_presence(GrainHost& host, GrainType const& type, std::string key, PresenceFound done);

// -- Queries and listings

/// Returns the error of a query with this name, such as "NotReady". Its type is one that no program
/// can name, which tells it from an error of the program with the same name.
Error query_error(std::string_view name, String text = {});

/// A row that a listing or a query has found.
struct TimedRow {
    StoreKey key;
    RowTimes times;
};

/// The result of `check_visibility`.
struct RowVisibility {
    std::vector<bool> is_visible = {};        ///< One for each row.
    std::optional<StoreFailure> failure = {}; ///< Is set if the result is unusable.
};

/// Decides which rows of the type a listing or a query may show. It must omit the grains whose next
/// activation would erase their state. Only the rows whose times leave that open are read.
Task<RowVisibility> check_visibility(LimitedReads store, GrainType const& type,
                                     std::vector<TimedRow> rows);

} // namespace janus::detail
