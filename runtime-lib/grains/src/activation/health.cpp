// Gathers the problems of the store, the memory and the optional parts.

#include "activation/health.hpp"

#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"

namespace janus::detail {

std::vector<HealthProblem> health_problems(GrainHost& host)
{
    std::vector<HealthProblem> found;
    if (host.outage().is_silent || host.outage().is_any_shard_away(StoreAccess::write)) {
        found.push_back({"store", "cannot write to the store, which is away or full"});
    }
    if (host.memory_guard.is_full()) {
        found.push_back({"memory", "has no memory left to activate grains"});
    }
    for (PartKind const* const kind : part_kinds()) {
        kind->add_problems(host.runtime(), found);
    }
    return found;
}

} // namespace janus::detail
