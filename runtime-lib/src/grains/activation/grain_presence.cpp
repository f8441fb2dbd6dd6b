#include "activation/grain_presence.hpp"

#include <utility>

#include "message/runtime.hpp"

namespace janus::detail {

bool is_grain_in_memory(GrainHost& host, GrainType const& type, std::string_view key)
{
    return host.inspect(type, key, [](NameRecord const* name) {
        return name != nullptr && !std::holds_alternative<std::monostate>(name->state);
    });
}

void find_presence(GrainHost& host, GrainType const& type, std::string key, PresenceFound done)
{
    if (is_grain_in_memory(host, type, key)) {
        return done(GrainPresence::possible);
    }
    if (RemotePresence* const remote = host.runtime().find<RemotePresence>()) {
        return remote->find_presence(type, std::move(key), std::move(done));
    }
    if (type.persist == Persist::never && host.routes == nullptr) {
        return done(GrainPresence::absent);
    }
    Store* store = nullptr;
    try {
        store = &host.store();
    } catch (StoreError const&) {
        return done(GrainPresence::possible); // the activation reports why the store cannot open
    }
    // A row without a state counts too, because its owner may have the grain in memory.
    store->locate({std::string(type.name), std::move(key)}, [done](LoadResult found) {
        if (found.failure.is_row_specific) {
            return done(GrainPresence::possible); // the activation reports the damage
        }
        StoreRow const& row = found.row;
        done(found.status != StoreStatus::done                  ? GrainPresence::unknown
             : row.has_state || row.etag != 0 || row.owner != 0 ? GrainPresence::possible
                                                                : GrainPresence::absent);
    });
}

} // namespace janus::detail
