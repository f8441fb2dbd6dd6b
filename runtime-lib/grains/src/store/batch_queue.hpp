#pragma once
// BatchQueue is the queue and the thread of one connection to a database. The thread passes all
// requests that have queued up to one transaction, so that many grains share one disk sync (group
// commit). Any thread may add requests.

#include <atomic>
#include <functional>
#include <vector>

#include "seams/busy_poll.hpp"
#include "seams/lock.hpp"
#include "seams/work_thread.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

class BatchQueue {
public:
    using Request = BatchingStore::Request;
    using Requests = BatchingStore::Requests;
    /// Says how the queued requests are divided into batches.
    enum class Order : std::uint8_t {
        arrival,
        route ///< Requests with the same `route` come together, in the order of their arrival.
    };

    /// `run` must carry out a batch and call its callbacks.
    explicit BatchQueue(std::function<void(Requests)> run, Order order = Order::arrival)
        : run_(std::move(run)), order_(order)
    {}

    void add(Request&& request);
    /// Works like `add`, but builds the request in place.
    void add_commit(StoreWrite&& write, Store::Committed&& done);
    /// Waits until the queue is empty, and ends the thread.
    void stop() { thread_.stop(); }
    /// Runs the queued requests, and returns false if there were none. Call it only after `stop`.
    bool run_queued();

private:
    template <class Fill> void fill_next_slot(Fill fill);

    std::function<void(Requests)> const run_;
    Order const order_;
    Lock lock_;
    std::vector<Request> queue_;
    std::size_t queued_ = 0;       // the later elements of queue_ are free slots
    std::vector<Request> running_; // swapped with queue_ to reuse memory
    std::atomic<bool> has_queued_{false};
    std::atomic<bool> is_polling_{false};
    BusyPoll polling_;
    WorkThread thread_{[this] { return run_queued(); }};
};

} // namespace janus::detail
