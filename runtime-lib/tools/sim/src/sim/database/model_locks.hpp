#pragma once
// ModelLocks holds the row locks of the simulated store. A lock belongs to a person, or to a node
// that has stalled in the middle of a transaction. A node that is blocked ends a stalled session,
// but never a person's.

#include <optional>

#include <janus/store.hpp>

#include "sim/faults/expiring_set.hpp"

namespace janus::detail {

class ModelLocks {
public:
    /// A blocked node tries again after this time, and ends a stalled session that it sees twice.
    static constexpr Duration retry_period = seconds(1);

    explicit ModelLocks(Timeline& timeline) : timeline_(timeline), of_people_(timeline) {}

    void lock_as_person(StoreKey const& key, Duration time) { of_people_.add(key, time); }
    bool is_locked_by_person(StoreKey const& key) const { return of_people_.contains(key); }
    bool has_locks_of_people() const noexcept { return !of_people_.empty(); }
    void end_transactions_of_people() { of_people_.clear(); }

    /// Locks a free row for a transaction of `node`.
    void lock(StoreKey const& key, std::size_t node) { of_nodes_[key] = {node}; }
    /// Releases the lock of `node`. Returns false if its transaction was rolled back meanwhile.
    bool unlock(StoreKey const& key, std::size_t node)
    {
        auto const found = of_nodes_.find(key);
        if (found == of_nodes_.end() || found->second.node != node) {
            return false;
        }
        of_nodes_.erase(found);
        return true;
    }

    /// Returns whether the row can be written now, which may require ending a stalled session.
    bool try_pass(StoreKey const& key)
    {
        if (auto const found = of_nodes_.find(key); found != of_nodes_.end()) {
            Duration const now = nanoseconds(timeline_.now());
            std::optional<Duration>& first_seen = found->second.first_seen;
            first_seen = first_seen.value_or(now);
            if (now - *first_seen < retry_period) {
                return false;
            }
            of_nodes_.erase(found);
        }
        return !of_people_.contains(key);
    }

    void clear()
    {
        of_people_.clear();
        of_nodes_.clear();
    }

private:
    struct Stalled {
        std::size_t node = 0;
        std::optional<Duration> first_seen{}; // by a node that the lock has blocked
    };

    Timeline& timeline_;
    ExpiringSet<StoreKey> of_people_;
    std::map<StoreKey, Stalled> of_nodes_;
};

} // namespace janus::detail
