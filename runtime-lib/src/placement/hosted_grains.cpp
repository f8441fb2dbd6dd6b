#include "placement/hosted_grains.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

void HostedGrains::add(Address grain, GrainType const& type)
{
    LockGuard const guard(lock_);
    bool const is_new = by_generation_.emplace(grain.generation, grain).second;
    JANUS_ASSERT(is_new);
    ++counts_[type.name];
}

void HostedGrains::remove(Address grain, GrainType const& type)
{
    LockGuard const guard(lock_);
    bool const was_hosted = by_generation_.erase(grain.generation) != 0;
    JANUS_ASSERT(was_hosted);
    --counts_[type.name];
}

std::vector<Address> HostedGrains::next(std::uint32_t& cursor, std::size_t limit)
{
    LockGuard const guard(lock_);
    std::vector<Address> found;
    auto entry = by_generation_.upper_bound(cursor);
    for (; entry != by_generation_.end() && found.size() < limit; ++entry) {
        found.push_back(entry->second);
        cursor = entry->first;
    }
    if (entry == by_generation_.end()) {
        cursor = 0;
    }
    return found;
}

std::map<std::string_view, std::int64_t> HostedGrains::counts()
{
    LockGuard const guard(lock_);
    return counts_;
}

} // namespace janus::detail
