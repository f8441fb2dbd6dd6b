#pragma once
// ReachReport is the part of a heartbeat that says which grains a member has not proved that it can
// activate. docs/internals/reach.md describes how it is used.

#include <algorithm>
#include <string_view>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "membership/operator_request.hpp"

namespace janus::detail {

/// Names the grains of one shard for which a member has no proof.
struct ReachGap {
    std::uint64_t shard = 0;
    List<String> types = {}; ///< Is empty if the gap covers all types.

    bool covers(std::string_view type) const
    {
        return types.is_empty() ||
               std::any_of(types.begin(), types.end(),
                           [type](String const& one) { return one.view() == type; });
    }

    friend bool operator==(ReachGap const&, ReachGap const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("shard", shard, "#1");
        archive& stored_field("types", types, "#2");
    }
};

struct ReachReport {
    List<ReachGap> gaps; ///< In ascending order of their shards.
    /// The shards in which other members have gaps, and for which `gaps` rests on recent proofs.
    List<std::uint64_t> confirmed;
    /// The member can activate grains, but should get them only if no other member can.
    bool is_unfit = false;
    String failure; ///< Why the proof for one of the gaps has failed.

    /// Returns the gap in the shard, or null.
    ReachGap const* gap_in(std::uint64_t shard) const
    {
        auto const found = std::partition_point(
            gaps.begin(), gaps.end(), [shard](ReachGap const& gap) { return gap.shard < shard; });
        return found != gaps.end() && found->shard == shard ? &*found : nullptr;
    }
    bool lacks(std::string_view type, std::uint64_t shard) const
    {
        ReachGap const* const gap = gap_in(shard);
        return gap != nullptr && gap->covers(type);
    }
    /// Returns whether this report has a gap that `other` does not have.
    bool lacks_more_than(ReachReport const& other) const
    {
        return std::any_of(gaps.begin(), gaps.end(), [&other](ReachGap const& gap) {
            auto const is_served = [&](String const& type) {
                return !other.lacks(type.view(), gap.shard);
            };
            return gap.types.is_empty()
                       ? is_served(String())
                       : std::any_of(gap.types.begin(), gap.types.end(), is_served);
        });
    }

    friend bool operator==(ReachReport const&, ReachReport const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("gaps", gaps, "#1");
        archive& stored_field("confirmed", confirmed, "#2");
        archive& stored_field("is_unfit", is_unfit, "#3");
        archive& stored_field("failure", failure, "#4");
    }
};

/// Returns a phrase such as `the grains in the shards 1, 3`, for a report that has gaps.
std::string describe_gaps(ReachReport const& report);

} // namespace janus::detail
