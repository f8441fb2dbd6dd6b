// Converts between grains and GrainIds, and implements the functions that <janus/grain_ref.hpp>
// declares for `GrainRef`.

#include "delivery/grain_ids.hpp"

#include <janus/detail/scheduler/current.hpp>
#include <janus/spawn.hpp>
#include <janus/values/panic.hpp>

#include "activation/grain_host.hpp"

namespace janus::detail {

GrainId id_of(GrainContext const& grain)
{
    return {String(grain.type().name), Bytes(std::string_view(grain.key()))};
}

Address find_by_id(GrainHost& host, GrainId const& grain, Protocols const& protocols)
{
    if (grain.type.is_empty()) {
        return {};
    }
    // Checking a key is expensive, and the key of a known grain has been checked before.
    GrainType const* const type = find_grain_type(host, grain.type.view());
    if (type != nullptr && protocols.empty() &&
        host.inspect(*type, grain.key.view(),
                     [](NameRecord const* name) { return name != nullptr; })) {
        return host.find(*type, std::string(grain.key.view()));
    }
    return host.find(grain.type.view(), std::string(grain.key.view()), protocols);
}

std::string text_of_id(GrainHost const& host, GrainId const& grain)
{
    GrainType const* const type = find_grain_type(host, grain.type.view());
    return std::string(shown_name(grain.type.view())) +
           (type != nullptr ? type->key_text(std::string(grain.key.view())) : "(…)");
}

GrainId id_of_grain(Address grain)
{
    if (!grain.is_grain()) {
        panic("P004", "a `GrainRef` can refer only to a grain, and not to a plain actor");
    }
    GrainName const name = host_of(current_runtime()).name_of(grain.generation);
    return {String(name.type), Bytes(std::string_view(name.key))};
}

Address address_of_grain(GrainId const& grain, Protocols const& protocols)
{
    return find_by_id(host_of(current_runtime()), grain, protocols);
}

String text_of_grain(GrainId const& grain)
{
    if (grain.type.is_empty() || current().cell == nullptr) {
        return String("GrainRef");
    }
    return String(text_of_id(host_of(current_runtime()), grain));
}

} // namespace janus::detail
