#include "store/batch_queue.hpp"

#include <algorithm>
#include <utility>

namespace janus::detail {

namespace {

BatchingStore::Request empty_commit_request()
{
    return {.call = BatchingStore::Call::commit, .write = {}};
}

// Leaves a commit that lacks only its write and its callback. A small write stays until a worker
// replaces it, because that worker can reuse the memory at once, without a lock of the allocator.
void recycle_request(BatchingStore::Request& request)
{
    StoreWrite const& write = request.write;
    std::size_t const kept_bytes = write.key.key.capacity() + write.bytes.str().capacity() +
                                   write.columns.indexed.capacity() +
                                   write.columns.plain.capacity();
    if (request.call == BatchingStore::Call::commit &&
        request.commit_result.status == StoreStatus::done && kept_bytes < large_value) {
        request.committed = nullptr;
        request.commit_result = {};
    } else {
        std::exchange(request, empty_commit_request()); // an assignment would keep the buffers
    }
}

} // namespace

void BatchQueue::add(Request&& request)
{
    fill_next_slot([&](Request& slot) { slot = std::move(request); });
}

void BatchQueue::add_commit(StoreWrite&& write, Store::Committed&& done)
{
    fill_next_slot([&](Request& slot) {
        slot.write = std::move(write);
        slot.committed = std::move(done);
    });
}

template <class Fill> void BatchQueue::fill_next_slot(Fill fill)
{
    {
        LockGuard const guard(lock_);
        if (queued_ == queue_.size()) {
            queue_.push_back(empty_commit_request());
        }
        fill(queue_[queued_++]);
        if (has_queued_.exchange(true) || is_polling_) {
            return; // the thread will see the request, so the system call can be saved
        }
    }
    thread_.notify();
}

bool BatchQueue::run_queued()
{
    std::size_t count = 0;
    {
        LockGuard const guard(lock_);
        running_.swap(queue_);
        count = std::exchange(queued_, 0);
        has_queued_ = false;
    }
    if (count == 0) {
        return false;
    }
    if (order_ == Order::route) {
        std::ranges::stable_sort(Requests(running_).first(count), {}, &Request::route);
    }
    for (Requests left = Requests(running_).first(count); !left.empty();) {
        Requests const batch = left.first(std::min(left.size(), BatchingStore::max_batch));
        left = left.subspan(batch.size());
        run_(batch);
        std::ranges::for_each(batch, recycle_request);
    }
    if (running_.capacity() > 4 * BatchingStore::max_batch) {
        running_ = std::vector<Request>();
    }
    is_polling_ = true; // a grain often sends its next write right after a completion
    polling_.until([this] { return has_queued_.load(); });
    is_polling_ = false;
    return true;
}

} // namespace janus::detail
