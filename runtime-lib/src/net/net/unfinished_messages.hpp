#pragma once
// UnfinishedMessages limits the memory that the sockets of a node use for partly received messages.
// Above the limit the oldest messages are evicted, so that stalled clients cannot lock out the
// others. Any thread may use it.

#include <map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class UnfinishedMessages {
public:
    // Identifies a partly received message. 0 means none.
    using MessageId = std::uint64_t;

    // Records the size of a message, and assigns its id if that is 0. Returns the sockets that the
    // caller must close. A single message may exceed the limit.
    std::vector<Address> hold(MessageId& message_id, Address socket, std::size_t bytes)
    {
        constexpr std::size_t max_total_bytes = std::size_t{128} << 20;
        LockGuard const guard(lock_);
        Held& held = all_[message_id = message_id != 0 ? message_id : ++last_id_];
        total_ += bytes - held.bytes;
        held = {socket, bytes};
        std::vector<Address> oldest;
        for (; total_ > max_total_bytes && all_.size() > 1; all_.erase(all_.begin())) {
            total_ -= all_.begin()->second.bytes;
            oldest.push_back(all_.begin()->second.socket);
        }
        return oldest;
    }

    void release(MessageId& message_id)
    {
        if (message_id != 0) {
            LockGuard const guard(lock_);
            auto const held = all_.extract(std::exchange(message_id, 0));
            total_ -= held ? held.mapped().bytes : 0;
        }
    }

private:
    struct Held {
        Address socket;
        std::size_t bytes = 0;
    };

    Lock lock_;
    std::map<MessageId, Held> all_;
    std::size_t total_ = 0;
    MessageId last_id_ = 0;
};

} // namespace janus::detail
