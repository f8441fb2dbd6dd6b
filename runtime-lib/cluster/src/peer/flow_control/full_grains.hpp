#pragma once
// FullGrains lists the grains whose hosts have reported a full mailbox. A reference to a grain
// does not name the host, so `try_send` looks here instead of asking one peer. It is thread-safe.

#include <atomic>
#include <cstdint>
#include <set>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class FullGrains {
public:
    /// Adds one report. It does nothing if `receiver` is a plain actor.
    void add(Address receiver)
    {
        if (receiver.is_grain()) {
            LockGuard const guard(lock_);
            generations_.insert(receiver.generation);
            size_.store(generations_.size());
        }
    }
    /// Removes one report that `add` has added.
    void remove(Address receiver)
    {
        if (receiver.is_grain()) {
            LockGuard const guard(lock_);
            generations_.erase(generations_.find(receiver.generation));
            size_.store(generations_.size());
        }
    }
    bool contains(Address grain) const
    {
        if (size_.load() == 0) {
            return false;
        }
        LockGuard const guard(lock_);
        return generations_.contains(grain.generation);
    }

private:
    std::atomic<std::size_t> size_{0};
    mutable Lock lock_;
    std::multiset<std::uint32_t> generations_; // two hosts may report a grain that has migrated
};

} // namespace janus::detail
