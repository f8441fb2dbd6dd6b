#include "placement/hosted_grains.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

void HostedGrains::add(std::uint32_t generation, GrainType const& type)
{
    LockGuard const guard(lock_);
    auto& block = blocks_[generation / block_size];
    JANUS_ASSERT(!block.test(generation % block_size));
    block.set(generation % block_size);
    ++counts_[type.name];
}

void HostedGrains::remove(std::uint32_t generation, GrainType const& type)
{
    LockGuard const guard(lock_);
    auto const block = blocks_.find(generation / block_size);
    JANUS_ASSERT(block != blocks_.end() && block->second.test(generation % block_size));
    if (block->second.reset(generation % block_size).none()) {
        blocks_.erase(block);
    }
    --counts_[type.name];
}

std::vector<std::uint32_t> HostedGrains::next(std::uint32_t& cursor, std::size_t limit)
{
    LockGuard const guard(lock_);
    std::vector<std::uint32_t> found;
    for (auto block = blocks_.lower_bound(cursor / block_size); block != blocks_.end(); ++block) {
        for (std::uint32_t bit = 0; bit < block_size; ++bit) {
            std::uint32_t const generation = block->first * block_size + bit;
            if (generation <= cursor || !block->second.test(bit)) {
                continue;
            }
            if (found.size() == limit) {
                return found;
            }
            found.push_back(generation);
            cursor = generation;
        }
    }
    cursor = 0;
    return found;
}

std::map<std::string_view, std::int64_t> HostedGrains::counts()
{
    LockGuard const guard(lock_);
    return counts_;
}

} // namespace janus::detail
