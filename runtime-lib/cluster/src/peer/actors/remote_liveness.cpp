#include "peer/actors/remote_liveness.hpp"

#include <utility>

#include "peer/peer_context.hpp"

namespace janus::detail {

RemoteLiveness::Status& RemoteLiveness::entry_for(Address actor)
{
    constexpr std::size_t max_entries = 65'536; // a few megabytes for each node
    auto const [entry, is_new] = statuses_.try_emplace(receiver_key(actor), Status::unknown);
    if (is_new) {
        keys_.push_back(entry->first);
    }
    if (keys_.size() > max_entries) {
        statuses_.erase(keys_.front());
        keys_.pop_front();
    }
    return entry->second;
}

RemoteLiveness::Status RemoteLiveness::watch(Address actor)
{
    LockGuard const guard(lock_);
    Status& status = entry_for(actor);
    return status == Status::unknown ? std::exchange(status, Status::watched) : status;
}

bool RemoteLiveness::has_ended(Address actor) const
{
    if (!has_any_ended_.load()) {
        return false;
    }
    LockGuard const guard(lock_);
    auto const found = statuses_.find(receiver_key(actor));
    return found != statuses_.end() && found->second == Status::ended;
}

void RemoteLiveness::set_ended(Address actor)
{
    LockGuard const guard(lock_);
    entry_for(actor) = Status::ended;
    has_any_ended_.store(true);
}

void RemoteLiveness::clear()
{
    LockGuard const guard(lock_);
    std::exchange(statuses_, {});
    std::exchange(keys_, {});
}

} // namespace janus::detail
