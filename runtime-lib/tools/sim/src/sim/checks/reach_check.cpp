#include "sim/checks/reach_check.hpp"

#include <fmt/format.h>

#include "roles/cluster_member.hpp"
#include "sim/database/model_session.hpp"
#include "sim/world.hpp"

namespace janus::detail {

namespace {

// The members compare their reports within 8 s, and the last two proofs can each take 10 s to time
// out. An evacuation of a few grains takes about 3 s.
constexpr Duration max_time_outdone = seconds(40);

} // namespace

void ReachCheck::check()
{
    ModelStore& store = world_.store();
    if (!store.shards().has_faults()) {
        return outdone_since_.clear();
    }
    std::vector<std::size_t> const living = world_.living();
    auto const types_of = [this](std::size_t node) {
        Member const* const member =
            world_.store().membership().find(world_.member(node).member_id());
        return member != nullptr ? std::optional(member->program.types) : std::nullopt;
    };
    for (std::size_t const node : living) {
        bool const has_better_node = std::ranges::any_of(living, [&](std::size_t other) {
            return store.shards().reach(other, ModelShards::all_shards) == StoreReach::served &&
                   !store.lacks_standby() && types_of(other) == types_of(node) &&
                   world_.member(other).readiness_problem().empty();
        });
        for (std::size_t shard = 0; store.has_session(node) && shard < store.shards().count();
             ++shard) {
            check_node(node, shard, has_better_node);
        }
    }
}

void ReachCheck::check_node(std::size_t node, std::size_t shard, bool has_better_node)
{
    auto const complain = [&](std::string_view problem) {
        verdict_.record_violation(
            fmt::format("{} cannot reach shard {}, but {}", World::name_of(node), shard, problem));
    };
    if (!world_.store().session(node).has_reached(shard) && owns_row(node, shard)) {
        complain("was given one of its grains");
    }
    if (!has_better_node || world_.store().shards().reach(node, shard) == StoreReach::served) {
        outdone_since_.erase({node, shard});
        return;
    }
    std::int64_t const since =
        outdone_since_.try_emplace({node, shard}, verdict_.now()).first->second;
    if (verdict_.calm_time(since, verdict_.now()) <= max_time_outdone.millis()) {
        return;
    }
    if (owns_row(node, shard)) {
        complain("keeps one of its grains");
    } else if (world_.member(node).readiness_problem().empty()) {
        complain("reports that it is ready");
    }
}

// The row of a session does not count, because the grain's host takes it from any member.
bool ReachCheck::owns_row(std::size_t node, std::size_t shard) const
{
    NodeId const id = world_.member(node).member_id();
    return id != 0 && std::ranges::any_of(world_.store().rows(), [&](auto const& row) {
               return row.second.owner == id && !row.first.type.starts_with('@') &&
                      world_.store().shards().part_of(row.first) == shard;
           });
}

} // namespace janus::detail
