#include "actor/name_registry.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/scheduler/current.hpp>
#include <janus/spawn.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

bool NameRegistry::add(std::string const& name, Address address, Protocols protocols)
{
    LockGuard guard(lock_);
    auto const found = entries_.find(name);
    bool const taken = found != entries_.end() && is_alive(found->second.address);
    if (taken && found->second.address != address) { // a restarted actor may register again
        return false;
    }
    if (entries_.size() >= next_sweep_) {
        std::erase_if(entries_, [](auto const& entry) { return !is_alive(entry.second.address); });
        next_sweep_ = std::max<std::size_t>(64, entries_.size() * 2);
    }
    entries_.insert_or_assign(name, Entry{address, std::move(protocols)});
    return true;
}

void NameRegistry::remove(std::string const& name)
{
    LockGuard guard(lock_);
    entries_.erase(name);
}

Address NameRegistry::find(std::string const& name, Protocols const& protocols) const
{
    LockGuard guard(lock_);
    auto const found = entries_.find(name);
    if (found == entries_.end() || !is_alive(found->second.address)) {
        return {};
    }
    return takes_all(found->second.protocols, protocols) ? found->second.address : Address{};
}

bool register_address(String const& name, Address address, Protocols protocols)
{
    return current_runtime().get<NameRegistry>().add(name.to_std(), address, std::move(protocols));
}

void unregister_address(String const& name)
{
    current_runtime().get<NameRegistry>().remove(name.to_std());
}

Address find_registered(String const& name, Protocols const& protocols)
{
    return current_runtime().get<NameRegistry>().find(name.to_std(), protocols);
}

} // namespace janus::detail
