#pragma once
// UnfinishedMessages: the memory that all sockets of a node hold for messages which have come in
// part. Beyond a limit those go that began first, so who stalls cannot keep others out. Any thread.

#include <map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class UnfinishedMessages {
public:
    // Of one message; 0 is none.
    using MessageId = std::uint64_t;

    // Gives the sockets that must be closed now. One message may be of any size.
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
