#pragma once
// HostedGrains lists the grains whose row this node owns and that have a cell or hibernate here,
// whether they are active or not. It identifies them by their generations. It is thread-safe.

#include <bitset>
#include <map>
#include <string_view>
#include <vector>

#include "activation/grain_route.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class HostedGrains {
public:
    void add(std::uint32_t generation, GrainType const& type);
    void remove(std::uint32_t generation, GrainType const& type);
    /// Returns up to `limit` generations after `cursor`, and advances the cursor. A cursor starts
    /// at 0, and returns to 0 after the last grain.
    std::vector<std::uint32_t> next(std::uint32_t& cursor, std::size_t limit);
    /// Returns the number of grains for each type name.
    std::map<std::string_view, std::int64_t> counts();

private:
    // A node assigns generations consecutively, so a bitmap takes only a few bits for each grain.
    static constexpr std::uint32_t block_size = 128;

    Lock lock_;
    std::map<std::uint32_t, std::bitset<block_size>> blocks_; // by generation / block_size
    std::map<std::string_view, std::int64_t> counts_;
};

} // namespace janus::detail
