#pragma once
// MessageMemory charges a partly received message or request body to a budget of bytes. One thread
// may use it at a time.

#include "net/network.hpp"

namespace janus::detail {

class MessageMemory {
public:
    /// `evict` may run on any thread, and must make the receiver drop the message.
    MessageMemory(Network& network, std::shared_ptr<SharedBudget> budget, ClientId client,
                  std::function<void()> evict)
        : network_(network), idle_since_(network.runtime.coarse_milliseconds()),
          share_(std::move(budget), client)
    {
        share_.allow_eviction(std::move(evict), &idle_since_);
    }

    /// Records the size of the message. Returns false if the message must be dropped.
    bool try_resize(std::size_t bytes, SharedLimit limit, std::size_t max_total_bytes)
    {
        std::int64_t const now = network_.runtime.coarse_milliseconds();
        if (bytes >= size_at_progress_ + Connection::min_progress_bytes) {
            size_at_progress_ = bytes;
            idle_since_ = now;
        }
        SharedBudget::Outcome const outcome = share_.try_resize(bytes, max_total_bytes, now);
        network_.report_losers(limit, outcome.losers);
        return outcome.is_granted;
    }
    /// Prevents the eviction of a complete message. Returns false if it has been evicted already.
    bool try_pin() { return share_.try_pin(); }

private:
    Network& network_;
    std::size_t size_at_progress_ = 0;
    SharedBudget::IdleSince idle_since_;
    SharedBudget::Share share_;
};

} // namespace janus::detail
