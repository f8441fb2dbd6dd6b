#pragma once
// Finds and paces the work that becomes due for inactive grains: their timers, the scan for overdue
// rows, and the batches in which both activate the grains.
//
// Work that becomes due for many grains at once begins in batches, as fast as it is handled. Calls
// thus never wait behind more than a few batches, and only those batches need cells.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>

#include "commit/grain_context.hpp"
#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "node/node.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class Body;
class GrainHost;

/// ResumeTimer is the timer of a grain that may have released its cell. When it fires, the grain
/// gets a cell if necessary and runs a turn. Destroying the timer takes the lock of the timer
/// wheel. The thread that gives the grain a cell may hold that lock, so the timer must be kept
/// until the grain's first turn.
struct ResumeTimer : Pooled, Timer {
    enum class Purpose : std::uint8_t {
        timeout,         ///< The grain is woken at once.
        due_work,        ///< The grain may have to wait in the DueQueue.
        due_work_in_cell ///< Like `due_work`, for a grain that keeps its cell.
    };

    /// Arms the timer for the grain that occupies `grain_cell`.
    void start(Cell& grain_cell, Duration time, Purpose its_purpose = Purpose::timeout);

    Purpose purpose = Purpose::timeout;
    std::uint32_t generation = 0;
};

/// Queues the grains whose timers for due work have fired. Each node has one in a slot. Any thread
/// may use it, also while timers are locked.
class DueQueue {
public:
    explicit DueQueue(GrainHost& host) : host_(host) {}

    /// Returns true if the grain gets its turn later, because too many timers have just fired.
    /// Otherwise the caller must wake the grain.
    bool try_defer(std::uint32_t generation);

private:
    class Runner;

    GrainHost& host_;
    Lock lock_;
    std::deque<std::uint32_t> waiting_; // the generations of the grains
    bool is_started_ = false;
    Cell* runner_ = nullptr; // null until its first turn
    Duration interval_end_;
    std::size_t fired_in_interval_ = 0;
};

/// ScanCursor pages through the overdue rows of a store, earliest first. A cursor is needed because
/// some rows stay overdue forever, such as those of a type that the program no longer has. Not
/// thread-safe.
class ScanCursor {
public:
    /// The arguments of `Store::due`.
    struct Query {
        std::int64_t from;
        std::int64_t until;
        std::size_t limit;
    };

    /// Returns the query for the next page of rows that were due at `until`.
    Query next_query(std::int64_t until, std::size_t page_size) const;
    /// Takes the result of that query, and returns up to `page_size` rows to report. After the last
    /// page, the cursor starts again at the earliest row.
    std::vector<StoreKey> advance(ListResult const& page, std::size_t page_size);
    /// Returns true if the next page begins with the earliest row.
    bool is_at_start() const { return from_ == 0 && reported_.empty(); }

private:
    std::vector<StoreKey> advance_within_tie(ListResult const& page, std::size_t page_size);

    std::int64_t from_ = 0; // the due time at which the next page begins
    // The store pages by due time alone. While more than a page of rows is due at `from_`, this set
    // holds those that have been reported and may still be overdue, so that a query reads past
    // them.
    std::set<StoreKey> reported_;
};

/// Runs `scan` as a service of the runtime, which does not keep the program alive.
void start_background_scan(GrainHost& host, std::unique_ptr<Body> scan);

/// Returns true if the scan is needed even with a private store.
bool always_needs_scan(GrainHost const& host);

/// Returns true if the program's own code needs the scan. A shared store always needs it, because
/// another version may have left work there.
bool needs_scan(GrainHost const& host);

/// Starts the scan, which activates the grains whose rows are overdue. It finds the due times for
/// which no process has an alarm, such as those from before a restart or those of a node that has
/// died. It runs until the node stops its grains. Call this function once, from any thread.
void start_due_scan(GrainHost& host);

/// StartupWait holds the stored work of a grain that a caller has activated on a starting node. The
/// work of inactive grains needs no such wait, because a starting node does not scan for it. Only
/// the grain's turns use it.
class StartupWait {
public:
    /// Begins to wait if the node is starting.
    void begin(GrainContext const& grain)
    {
        end();
        if (grain.runtime().is_starting) {
            pause_.emplace(grain.cell(), startup_poll_interval);
        }
    }
    /// Ends the wait if the node serves. Call it whenever the grain is woken.
    void poll(GrainContext const& grain)
    {
        if (pause_ && pause_->has_ended()) {
            begin(grain);
        }
    }
    /// Ends the wait, because `main` may need the work.
    void end() { pause_.reset(); }
    bool is_waiting() const { return pause_.has_value(); }

private:
    std::optional<Countdown> pause_;
};

} // namespace janus::detail
