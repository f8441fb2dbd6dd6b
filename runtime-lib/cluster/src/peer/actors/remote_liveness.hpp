#pragma once
// RemoteLiveness remembers which actors of one other node have ended, for `is_alive` and
// `try_send`. References are not counted, so it cannot know which entries are still needed. It
// keeps the most recent entries, and asks the other node again about any other actor. It is
// thread-safe.

#include <atomic>
#include <cstdint>
#include <deque>
#include <unordered_map>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class RemoteLiveness {
public:
    enum class Status : std::uint8_t {
        unknown, // the other node may not report the actor's end unless it is asked to
        watched, // the other node will report the actor's end
        ended
    };

    /// Returns the actor's status. An `unknown` actor becomes `watched`, so the caller must ask the
    /// other node to report its end.
    Status watch(Address actor);
    bool has_ended(Address actor) const;
    void set_ended(Address actor);
    void clear();

private:
    // Requires the lock.
    Status& entry_for(Address actor);

    std::atomic<bool> has_any_ended_{false};
    mutable Lock lock_;
    std::unordered_map<std::uint64_t, Status> statuses_; // by `receiver_key`
    std::deque<std::uint64_t> keys_;                     // the oldest first
};

} // namespace janus::detail
