// Registers and looks up the names of actors for janus/registry.hpp. The name of a dead actor
// counts as free, and such entries are swept whenever the table has doubled.

#include "actor/name_registry.hpp"

#include <algorithm>
#include <utility>

#include <janus/spawn.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

// Returns false if another living actor has the name.
bool register_address(String const& name, Address address, Protocols protocols)
{
    auto& names = current_runtime().get<NameRegistry>();
    LockGuard const guard(names.lock);
    auto const found = names.entries.find(name.to_std());
    bool const taken = found != names.entries.end() && is_alive(found->second.address);
    if (taken && found->second.address != address) { // a restarted actor may register again
        return false;
    }
    if (names.entries.size() >= names.next_sweep) {
        std::erase_if(names.entries,
                      [](auto const& entry) { return !is_alive(entry.second.address); });
        names.next_sweep = std::max(NameRegistry::min_sweep, names.entries.size() * 2);
    }
    names.entries.insert_or_assign(name.to_std(),
                                   NameRegistry::Entry{address, std::move(protocols)});
    return true;
}

void unregister_address(String const& name)
{
    auto& names = current_runtime().get<NameRegistry>();
    LockGuard const guard(names.lock);
    names.entries.erase(name.to_std());
}

Address find_registered(String const& name, Protocols const& protocols)
{
    auto& names = current_runtime().get<NameRegistry>();
    LockGuard const guard(names.lock);
    auto const found = names.entries.find(name.to_std());
    if (found == names.entries.end() || !is_alive(found->second.address)) {
        return {};
    }
    return takes_all(found->second.protocols, protocols) ? found->second.address : Address{};
}

} // namespace janus::detail
