#include "peer/actors/liveness.hpp"

#include <algorithm>
#include <utility>

#include "peer/peer_context.hpp"

namespace janus::detail {

bool has_ended_for_good(Address actor) noexcept
{
    Cell const* const cell = actor.cell;
    if (cell == nullptr) {
        return true;
    }
    bool const is_closed = (cell->inbox.load() & closed) != 0;
    bool const may_restart =
        cell->owner.load() == Owner::supervisor && cell->phase.load() != Phase::dead;
    return (is_closed && !may_restart) || cell->generation.load() != actor.generation;
}

ExportedActors::Entry& ExportedActors::entry_for(Address actor)
{
    if (actors_.size() >= next_sweep_) {
        // An actor that has ended but still has holders is about to call `take_holders`.
        std::erase_if(actors_, [](auto const& entry) {
            return entry.second.holders.is_empty() && has_ended_for_good(entry.second.actor);
        });
        next_sweep_ = std::max<std::size_t>(64, actors_.size() * 2);
    }
    Entry& entry = actors_[actor.number];
    entry.actor = actor;
    entry.kind = actor.cell->kind.load(std::memory_order_relaxed);
    return entry;
}

void ExportedActors::add(Address actor)
{
    LockGuard const guard(lock_);
    entry_for(actor);
}

// The count is raised before the actor is checked, and an actor closes its mailbox before it reads
// the count. At least one of the two therefore notices the other.
bool ExportedActors::add_for(Address actor, NodeId holder)
{
    LockGuard const guard(lock_);
    Entry& entry = entry_for(actor);
    bool const is_first = entry.holders.is_empty();
    if (is_first) {
        held_count(actor).fetch_add(1);
    }
    entry.holders.add(holder);
    if (!has_ended_for_good(actor)) {
        return true;
    }
    if (is_first) {
        clear_holders(entry);
    }
    return false;
}

NodeFilter ExportedActors::take_holders(Address actor)
{
    if (held_count(actor).load() == 0) {
        return {};
    }
    LockGuard const guard(lock_);
    auto const found = actors_.find(actor.number);
    return found != actors_.end() && found->second.actor == actor ? clear_holders(found->second)
                                                                  : NodeFilter();
}

NodeFilter ExportedActors::clear_holders(Entry& entry)
{
    if (!entry.holders.is_empty()) {
        held_count(entry.actor).fetch_sub(1);
    }
    return std::exchange(entry.holders, {});
}

Address ExportedActors::find(std::uint32_t number, std::uint32_t generation,
                             Protocols const& protocols)
{
    LockGuard const guard(lock_);
    auto const found = actors_.find(number);
    if (found == actors_.end() ||
        (generation != any_generation && found->second.actor.generation != generation) ||
        !takes_all(protocols_of(*found->second.kind), protocols)) {
        return {};
    }
    return found->second.actor;
}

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
