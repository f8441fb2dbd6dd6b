#include "activation/grain_presence.hpp"

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

#include "activation/limited_reads.hpp"
#include "message/runtime.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

namespace {

// A row without a state counts too, because its owner may have the grain in memory.
GrainPresence presence_in(LoadResult const& found)
{
    // A row that the store has lost has a checksum, but no state.
    if (found.failure.is_row_specific || found.row.checksum != 0) {
        return GrainPresence::possible; // the activation reports the damage
    }
    StoreRow const& row = found.row;
    return found.status != StoreStatus::done                  ? GrainPresence::unknown
           : row.has_state || row.etag != 0 || row.owner != 0 ? GrainPresence::possible
                                                              : GrainPresence::absent;
}

} // namespace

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
    std::optional<LimitedReads> store;
    try {
        store.emplace(host);
    } catch (StoreError const&) {
        return done(GrainPresence::possible); // the activation reports why the store cannot open
    }
    StoreKey own_row{std::string(type.name), std::move(key)};
    if (!type.has_session || host.routes == nullptr) {
        return store->locate(std::move(own_row),
                             [done](LoadResult found) { done(presence_in(found)); });
    }
    // A session has a row of its own, which outlives a grain's row that was never written.
    struct Search {
        GrainPresence of_grain = GrainPresence::unknown;
        GrainPresence of_session = GrainPresence::unknown;
        std::atomic<int> open_requests{2};
    };
    auto const search = std::make_shared<Search>();
    auto const locate = [&](StoreKey row, GrainPresence& result) {
        store->locate(std::move(row), [search, &result, done](LoadResult found) {
            result = presence_in(found);
            if (--search->open_requests == 0) {
                bool const is_decided = search->of_grain == GrainPresence::possible ||
                                        search->of_session == GrainPresence::absent;
                done(is_decided ? search->of_grain : search->of_session);
            }
        });
    };
    locate({std::string(session_row_type), own_row.type + ' ' + own_row.key}, search->of_session);
    locate(std::move(own_row), search->of_grain);
}

} // namespace janus::detail
