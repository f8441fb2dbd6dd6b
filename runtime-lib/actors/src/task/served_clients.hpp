#pragma once
// ServedClients records which client an actor or a task serves, so that work further down its call
// chain can be charged to that client. It is in the slots of every node that has the component
// `net`. Any thread may use it.

#include <map>
#include <utility>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "values/client_id.hpp"

namespace janus::detail {

class ServedClients {
    using Key = std::pair<Cell const*, std::uint32_t>; // a cell and its generation

public:
    /// Records, for as long as this object lives, that a local actor serves the client.
    class Entry {
    public:
        Entry(ServedClients& all, Address actor, ClientId client)
            : all_(all), key_(actor.cell, actor.generation)
        {
            LockGuard const guard(all_.lock_);
            all_.clients_[key_] = client;
        }
        Entry(Entry const&) = delete;
        Entry& operator=(Entry const&) = delete;
        ~Entry()
        {
            LockGuard const guard(all_.lock_);
            all_.clients_.erase(key_);
        }

    private:
        ServedClients& all_;
        Key const key_;
    };

    /// Returns the client of the cell or of its nearest caller on this node, or the default value
    /// if there is none. Call it in the cell's turn.
    static ClientId client_of(Cell const& cell)
    {
        ServedClients* const all = cell.runtime->find<ServedClients>();
        if (all == nullptr) {
            return {};
        }
        LockGuard const guard(all->lock_);
        auto found = all->clients_.find({&cell, address_of(cell).generation});
        for (ReplySlot const* request = request_slot(cell.request);
             found == all->clients_.end() && request != nullptr; request = request->parent) {
            found = all->clients_.find({request->waiter, request->waiter_generation});
        }
        return found != all->clients_.end() ? found->second : ClientId();
    }

private:
    Lock lock_;
    std::map<Key, ClientId> clients_;
};

} // namespace janus::detail
