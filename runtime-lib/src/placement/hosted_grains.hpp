#pragma once
// HostedGrains lists the grains that have a cell on this node and whose row this node owns, whether
// they are active or not. It is thread-safe.

#include <map>
#include <string_view>
#include <vector>

#include "grain/grain_route.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class HostedGrains {
public:
    void add(Address grain, GrainType const& type);
    void remove(Address grain, GrainType const& type);
    /// Returns up to `limit` grains after `cursor`, and advances the cursor. A cursor starts at 0,
    /// and returns to 0 after the last grain.
    std::vector<Address> next(std::uint32_t& cursor, std::size_t limit);
    /// Returns the number of grains for each type name.
    std::map<std::string_view, std::int64_t> counts();

private:
    Lock lock_;
    std::map<std::uint32_t, Address> by_generation_;
    std::map<std::string_view, std::int64_t> counts_;
};

} // namespace janus::detail
