#pragma once
// Many responses can share the memory of one string. HeldBodies charges that memory to only one of
// their connections, and passes the charge on when that connection is done. It is thread-safe.

#include <list>
#include <map>
#include <string_view>
#include <utility>

#include "net/connection.hpp"

namespace janus::detail {

class HeldBodies {
public:
    /// Records that a connection is sending `body`. Both must outlive this object.
    class Hold;

private:
    using Key = std::pair<std::uintptr_t, std::size_t>; // the address and the size of a body
    using Senders = std::list<Connection*>;             // the first one is charged

    Lock lock_;
    std::map<Key, Senders> senders_;
};

// The charges change under the lock, so that no connection is charged after its hold has ended.
class HeldBodies::Hold {
public:
    Hold(HeldBodies& bodies, Connection& connection, std::string_view body)
        : bodies_(bodies), key_(reinterpret_cast<std::uintptr_t>(body.data()), body.size())
    {
        LockGuard const guard(bodies_.lock_);
        Senders& senders = bodies_.senders_[key_];
        own_ = senders.insert(senders.end(), &connection);
        senders.front()->set_queued_bytes(key_.second);
    }
    Hold(Hold const&) = delete;
    Hold& operator=(Hold const&) = delete;
    ~Hold()
    {
        LockGuard const guard(bodies_.lock_);
        Senders& senders = bodies_.senders_.at(key_);
        (*own_)->set_queued_bytes(0);
        senders.erase(own_);
        if (senders.empty()) {
            bodies_.senders_.erase(key_);
        } else {
            senders.front()->set_queued_bytes(key_.second);
        }
    }

private:
    HeldBodies& bodies_;
    Key const key_;
    Senders::iterator own_;
};

} // namespace janus::detail
