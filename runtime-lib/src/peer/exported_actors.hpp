#pragma once
// ExportedActors lists the local actors that other nodes may send to, because a reference to them
// has been sent. Entries are removed after their actors have ended. It is thread-safe.

#include <cstdint>
#include <unordered_map>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class ExportedActors {
public:
    void add(Address actor);
    // Returns a null address if the actor was not exported or does not accept all of `protocols`.
    Address find(std::uint32_t number, std::uint32_t generation, Protocols const& protocols);
    std::size_t size();

private:
    struct Entry {
        Address actor;
        ActorKind const* kind;
    };

    Lock lock_;
    std::unordered_map<std::uint32_t, Entry> actors_; // by number
    std::size_t next_sweep_ = 64;
};

} // namespace janus::detail
