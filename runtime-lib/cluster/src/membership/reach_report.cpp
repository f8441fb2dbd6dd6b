#include "membership/reach_report.hpp"

#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::detail {

std::string describe_gaps(ReachReport const& report)
{
    constexpr std::size_t max_listed_shards = 16;
    std::vector<std::uint64_t> shards;
    std::set<std::string_view> types;
    bool covers_all_types = false;
    for (ReachGap const& gap : report.gaps) {
        shards.push_back(gap.shard);
        covers_all_types = covers_all_types || gap.types.is_empty();
        for (String const& type : gap.types) {
            types.insert(type.view());
        }
    }
    std::string const grains =
        covers_all_types ? "the grains" : fmt::format("the grains of {}", fmt::join(types, ", "));
    return shards.size() > max_listed_shards
               ? fmt::format("{} in {} shards of the store", grains, shards.size())
               : fmt::format("{} in the store's shard{} {}", grains, shards.size() == 1 ? "" : "s",
                             fmt::join(shards, ", "));
}

} // namespace janus::detail
