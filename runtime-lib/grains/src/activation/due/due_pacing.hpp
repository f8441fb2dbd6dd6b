#pragma once
// Work that becomes due for many grains at once begins in batches, as fast as it is handled. Calls
// thus never wait behind more than a few batches, and only those batches need cells.

#include "seams/lock.hpp"
#include <deque>
#include <janus/detail/message/address.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>
#include <vector>

namespace janus::detail {

class GrainHost;

/// Waits until this node can take another batch, after one that has ended with the grain `last`.
Task<> wait_for_due_batch(GrainHost& host, Address last);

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

    std::vector<std::uint32_t> take_batch();

    GrainHost& host_;
    Lock lock_;
    std::deque<std::uint32_t> waiting_; // the generations of the grains
    bool is_started_ = false;
    Cell* runner_ = nullptr; // null until its first turn
    Duration interval_end_;
    std::size_t fired_in_interval_ = 0;
};

/// Tells the scan how fast the rows that it reports are handled, by reading a sample of them. That
/// works wherever the grains live, and whatever they wait for. Only the scan's actor uses it.
class ReportedRows {
public:
    /// Forgets all rows but those of the last page.
    void begin_page();
    /// Adds the last row of a batch.
    void add_sample(StoreKey row) { of_page_.push_back(std::move(row)); }
    bool has_samples() const { return !of_page_.empty(); }
    /// Waits until only half a page of rows is still due at `time`, which is in milliseconds since
    /// 1970, or until a second has brought no progress.
    Task<> wait_for_progress(GrainHost& host, std::int64_t time);

private:
    std::vector<StoreKey> of_page_;
    std::vector<StoreKey> of_earlier_page_;
};

} // namespace janus::detail
