#include "sim/model_placement.hpp"

#include <algorithm>

#include "sim/seeded_random.hpp"

namespace janus::detail {

Cell* ModelPlacement::node_of(GrainName const& grain) noexcept
{
    auto const [host, is_new] =
        hosts_.try_emplace({std::string(grain.type), std::string(grain.key)});
    if (is_new || !ways_.contains(host->second)) {
        host->second = choose(grain);
    }
    return ways_[host->second];
}

std::size_t ModelPlacement::choose(GrainName const& grain) const noexcept
{
    std::uint64_t key = 0xCBF29CE484222325U; // FNV-1a
    for (std::string_view const part : {grain.type, grain.key}) {
        for (char const letter : part) {
            key = (key ^ static_cast<unsigned char>(letter)) * 0x100000001B3U;
        }
    }
    auto const ranks_lower = [key](auto const& a, auto const& b) {
        return mixed(key + a.first + 1) < mixed(key + b.first + 1);
    };
    return std::max_element(ways_.begin(), ways_.end(), ranks_lower)->first;
}

} // namespace janus::detail
